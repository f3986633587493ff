package io.balsa.node.write;

import io.balsa.kv.LeaseCommand;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.raft.Proposal;
import io.balsa.raft.Raft;

/**
 * Measures elapsed time for lease expiry while this server is the leader, and replicates it through the log. Each
 * leader measures intervals on its own monotonic clock, and the state machine adds them up. Time without a leader is
 * not counted, nor is that of a {@link LeaseHold}, so no lease expires while its client is unable to renew it. Used only
 * by the Raft thread.
 */
public final class LeaseClock {
    /**
     * The most time that counts toward lease expiry between two iterations of the Raft loop. A longer gap means that
     * the leader was paused or blocked on its disk, so clients could not renew their leases.
     */
    private static final long TURN_NANOS_MAX = 500_000_000;

    /**
     * Before a TTL starts, the leader replicates the elapsed time only if it is at least this long. The lease clock may
     * therefore lag by this amount, which {@code LeaseTable} adds to every deadline so that no lease expires early.
     */
    private static final long REPLICATE_NANOS_MIN = 10_000_000;

    /** While leases exist, elapsed time is replicated at least this often, so that a new leader loses little of it. */
    private static final long REPLICATE_NANOS_MAX = 1_000_000_000;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private final Raft raft;
    private final KvStateMachine stateMachine;
    private final HistoryStamper stamper;
    private final LeaseHold hold;
    private volatile boolean isPaused;
    private boolean wasLeader;
    private long lastTurnNanos;
    private long lastClockMillis;
    /** The time that was measured but not yet proposed to the log. */
    private long unreplicatedNanos;
    /**
     * The log index of the last proposed entry that advances the lease clock. The next lease expiry is unknown until it
     * is applied.
     */
    private long lastProposedIndex;

    public LeaseClock(Raft raft, KvStateMachine stateMachine, HistoryStamper stamper, long nowNanos) {
        this.stamper = stamper;
        this.raft = raft;
        this.stateMachine = stateMachine;
        this.hold = new LeaseHold(nowNanos, raft.lastLog().index() == 0);
    }

    public LeaseHold hold() {
        return hold;
    }

    /** Stops or resumes counting time, which must not count while clients cannot connect. Thread-safe. */
    public void setPaused(boolean paused) {
        isPaused = paused;
    }

    /**
     * Counts the time since the previous iteration of the Raft loop, and replicates it if due. Called before the
     * iteration's first proposal.
     */
    public void turn(long nowNanos) {
        if (raft.leader() != null && !isPaused) {
            hold.serving(nowNanos, raft.isLeader());
        }
        long elapsedNanos = Math.min(nowNanos - lastTurnNanos, TURN_NANOS_MAX);
        long countedNanos = (stateMachine.leaseClockMillis() - lastClockMillis) * NANOS_PER_MILLI;
        lastTurnNanos = nowNanos;
        lastClockMillis = stateMachine.leaseClockMillis();
        long millisToNextExpiry = stateMachine.millisToNextExpiry();
        boolean hasLeases = millisToNextExpiry != Long.MAX_VALUE;
        hold.probe(nowNanos, hasLeases);
        if (!raft.isLeader()) {
            hold.follow(elapsedNanos, raft.leader() == null ? elapsedNanos : countedNanos, hasLeases);
            hold.release();
            // Discard the elapsed time that has not been replicated yet. The next leader may count the same period, and
            // counting it twice would expire leases early.
            wasLeader = false;
            unreplicatedNanos = 0;
            lastProposedIndex = 0;
            return;
        }
        if (wasLeader && !isPaused && millisToNextExpiry != Long.MAX_VALUE) {
            unreplicatedNanos += hold.discount(nowNanos, elapsedNanos);
        }
        wasLeader = true;
        if (millisToNextExpiry == Long.MAX_VALUE) {
            unreplicatedNanos = 0; // There are no leases to expire.
            hold.release();
            if (stateMachine.lastApplied() == raft.lastLog().index()) {
                hold.cancel(nowNanos); // Nor can the rest of the log grant one.
            }
        } else if (stateMachine.lastApplied() >= lastProposedIndex
                && (unreplicatedNanos >= REPLICATE_NANOS_MAX
                        || unreplicatedNanos / NANOS_PER_MILLI >= millisToNextExpiry)) {
            replicateElapsed();
        }
    }

    /** Returns the least time after the last {@link #turn} at which another may have to replicate the elapsed time. */
    public long nanosUntilDue() {
        long millisToNextExpiry = stateMachine.millisToNextExpiry();
        if (!raft.isLeader() || millisToNextExpiry == Long.MAX_VALUE) {
            return Long.MAX_VALUE;
        }
        return Math.min(millisToNextExpiry, REPLICATE_NANOS_MAX / NANOS_PER_MILLI) * NANOS_PER_MILLI
                - unreplicatedNanos;
    }

    /**
     * Called before proposing a command that may grant or renew a lease. Proposes the time that has elapsed so far,
     * which would otherwise be applied after that command and shorten the new TTL.
     */
    void beforeTtl() {
        if (unreplicatedNanos >= REPLICATE_NANOS_MIN) {
            replicateElapsed();
        }
    }

    private void replicateElapsed() {
        if (stamper.stampIfDue() != null) {
            return;
        }
        int millis = (int) Math.min(unreplicatedNanos / NANOS_PER_MILLI, LeaseCommand.Elapsed.MILLIS_MAX);
        if (raft.propose(CommandCodec.encode(new LeaseCommand.Elapsed(millis))) instanceof Proposal.Accepted accepted) {
            unreplicatedNanos -= millis * NANOS_PER_MILLI;
            lastProposedIndex = accepted.id().index();
        }
    }
}
