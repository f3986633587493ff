package io.balsa.report.elections;

import io.balsa.raft.NodeId;

/**
 * A leader's own decision to transfer leadership.
 *
 * @param leaderFigure the leader's delay in milliseconds, or its priority
 * @param targetFigure the same figure of the target
 */
public record Handover(NodeId target, Reason reason, long leaderFigure, long targetFigure) {
    public enum Reason {
        SLOW_DISK,
        PAUSES,
        PRIORITY
    }

    /** Returns the reason as a clause about the leader. */
    public String describe() {
        String comparison = leaderFigure + " ms, against " + targetFigure + " ms on " + target;
        return switch (reason) {
            case SLOW_DISK -> "its log flushes took " + comparison;
            case PAUSES -> "its process kept pausing for " + comparison;
            case PRIORITY -> target + " has leader priority " + targetFigure + ", against its own " + leaderFigure;
        };
    }
}
