package io.balsa.bugs;

import java.util.List;

/** Planted bugs in the sleep of an idle Raft loop. */
final class SleepBugs {
    private static final String LOOP = "node/loop/RaftLoop.java";

    private SleepBugs() {}

    static List<Bug> all() {
        return List.of(
                tested("an idle loop runs at every tick", "idleClusterWakesUpOnlyToSendHeartbeats")
                        .by(LOOP, "IDLE_TICKS_MAX = 6", "IDLE_TICKS_MAX = 0"),
                tested("slept ticks follow the inputs that ended the sleep", "sleepDelaysNoHeartbeatElectionOrStepDown")
                        .by("node/loop/Ticker.java", "inputs.addAll(0, ", "inputs.addAll("),
                tested(
                                "a follower sleeps after its leader has disconnected",
                                "sleepDelaysNoElectionAfterAClosedConnection")
                        .by(
                                "raft/Follower.java",
                                "leader == null || leaderDisconnected\n                ? 0",
                                "leaderDisconnected ? 6"),
                tested("a leader sleeps through a lease's expiry", "sleepDelaysNoLeaseExpiryOrEndOfAWait")
                        .by(LOOP, "Math.min(untilLeaseClock, untilLockWait)", "untilLockWait"),
                tested("a leader sleeps through the end of a wait", "sleepDelaysNoLeaseExpiryOrEndOfAWait")
                        .by(LOOP, "Math.min(untilLeaseClock, untilLockWait)", "untilLeaseClock"));
    }

    private static Bug.Builder tested(String name, String method) {
        return Bug.tested(name, "sleep", "node.loop.TickerTest." + method);
    }
}
