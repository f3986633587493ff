package io.balsa.sim;

import io.balsa.raft.NodeId;
import java.util.SplittableRandom;

/** The servers' wall clocks. They disagree by up to ten seconds, and each jumps forward or back every two seconds. */
record WallClocks(Scheduler scheduler, long seed, boolean enabled) {
    private static final long START_MILLIS = 1_800_000_000_000L;
    private static final long JUMP_INTERVAL_MILLIS = 2_000;
    private static final long ERROR_MILLIS_MAX = 5_000;

    long millis(NodeId server) {
        if (!enabled) {
            return 0;
        }
        long now = START_MILLIS + scheduler.nowMicros() / 1_000;
        SplittableRandom error = new SplittableRandom(71 * seed + 1_009L * server.value() + now / JUMP_INTERVAL_MILLIS);
        return now + error.nextLong(-ERROR_MILLIS_MAX, ERROR_MILLIS_MAX);
    }
}
