package io.balsa.node.loop;

import io.balsa.node.Timeouts;

/**
 * Tracks whether this server has applied everything that the leader had committed a few seconds ago. A follower's own
 * commit index cannot tell, because it never exceeds the follower's log.
 */
final class CatchUp {
    private static final int AGE_MILLIS_MIN = 5_000;

    private final long ageTicksMax;
    private boolean hasTarget;
    private long targetIndex;
    private long targetTick;
    private long caughtUpUntilTick = -1;

    CatchUp(Timeouts timeouts) {
        ageTicksMax = Math.max(AGE_MILLIS_MIN, 2L * timeouts.electionMillisMax()) / Timeouts.TICK_MILLIS;
    }

    void leaderCommitted(long index, long tick) {
        if (!hasTarget) {
            hasTarget = true;
            targetIndex = index;
            targetTick = tick;
        }
    }

    void applied(long index) {
        if (hasTarget && index >= targetIndex) {
            hasTarget = false;
            caughtUpUntilTick = targetTick + ageTicksMax;
        }
    }

    boolean isCaughtUp(long tick) {
        return tick <= caughtUpUntilTick;
    }
}
