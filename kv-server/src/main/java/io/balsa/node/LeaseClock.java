package io.balsa.node;

import io.balsa.kv.LeaseCommand;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.raft.Proposal;
import io.balsa.raft.Raft;

/**
 * Measures lease time while this server is the leader, and replicates it through the log. It is a difference on a
 * monotonic clock: what several leaders count adds up, and what nobody counts has not passed. So no lease ends while
 * nobody could have kept it alive. Owned by the Raft thread.
 */
final class LeaseClock {
    /** What one turn counts at most: a process that stood still, or hung on its disk, has taken in no keep-alive meanwhile. */
    private static final long TURN_NANOS_MAX = 500_000_000;

    /** Less is not told; every lease gets as much on top. */
    private static final long TOLD_NANOS_MIN = 10_000_000;

    /** While there are leases, so that a new leader goes on from there. */
    private static final long TOLD_NANOS_MAX = 1_000_000_000;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Raft raft;
    private final KvStateMachine stateMachine;
    private boolean leads;
    private long lastTurnNanos;
    /** Counted, and in no entry of the log. */
    private long untoldNanos;
    /** The last entry that tells the time; what it ends is not known before it is applied. */
    private long toldIndex;

    LeaseClock(Raft raft, KvStateMachine stateMachine) {
        this.raft = raft;
        this.stateMachine = stateMachine;
    }

    /** A turn begins, and has proposed nothing yet. */
    void turn(long nowNanos) {
        if (!raft.isLeader()) {
            // What is left is told by nobody: who leads next may have counted it, and may do so within its first turn.
            leads = false;
            untoldNanos = 0;
            toldIndex = 0;
            return;
        }
        if (leads) {
            untoldNanos += Math.min(nowNanos - lastTurnNanos, TURN_NANOS_MAX);
        }
        leads = true;
        lastTurnNanos = nowNanos;
        long millisToNextEnd = stateMachine.millisToNextEnd();
        if (millisToNextEnd == Long.MAX_VALUE) {
            untoldNanos = 0; // There is nobody for whom it could pass.
        } else if (stateMachine.lastApplied() >= toldIndex
                && (untoldNanos >= TOLD_NANOS_MAX || untoldNanos / NANOS_PER_MILLI >= millisToNextEnd)) {
            tell();
        }
    }

    /** A command is about to be proposed that may begin a ttl: what has passed before is not part of it. */
    void beforeTtl() {
        if (untoldNanos >= TOLD_NANOS_MIN) {
            tell();
        }
    }

    private void tell() {
        int millis = (int) Math.min(untoldNanos / NANOS_PER_MILLI, LeaseCommand.Elapsed.MILLIS_MAX);
        if (raft.propose(CommandCodec.encode(new LeaseCommand.Elapsed(millis))) instanceof Proposal.Accepted told) {
            untoldNanos -= millis * NANOS_PER_MILLI;
            toldIndex = told.id().index();
        }
    }
}
