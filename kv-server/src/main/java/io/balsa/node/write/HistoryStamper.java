package io.balsa.node.write;

import io.balsa.kv.CommandVersions;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.raft.Proposal;
import io.balsa.raft.Raft;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Proposes {@link HistoryCommand.Stamp} ahead of the leader's other commands, at most once a second while history is on.
 * Every change thus follows a recent stamp of the leader that proposed it, however late it is committed. An idle
 * cluster proposes nothing. Used only by the Raft thread.
 */
public final class HistoryStamper {
    private static final long INTERVAL_MILLIS = 1_000;

    private final Raft raft;
    private final KvStateMachine stateMachine;
    private final LongSupplier wallClock;
    private long term;
    private long stampedMillis;

    /** Until this log entry is applied, history may be on and have times although the state machine says otherwise. */
    private long pendingIndex;

    public HistoryStamper(Raft raft, KvStateMachine stateMachine, LongSupplier wallClock) {
        this.raft = raft;
        this.stateMachine = stateMachine;
        this.wallClock = wallClock;
    }

    /** Makes times begin without waiting for a write, so that the revision before that write can be found by time. */
    public void tick() {
        if (stateMachine.history().awaitsFirstStamp()) {
            stampIfDue();
        }
    }

    /** Returns null, or why the log rejected a stamp that is due. In that case, no change must be proposed. */
    @Nullable
    Proposal stampIfDue() {
        if (!raft.isLeader() || raft.membership().commandVersion() < CommandVersions.HISTORY_TIMES) {
            return null;
        }
        if (term != raft.currentTerm()) {
            term = raft.currentTerm();
            stampedMillis = 0;
            pendingIndex = raft.lastLog().index();
        }
        boolean caughtUp = stateMachine.lastApplied() >= pendingIndex;
        if (caughtUp && !stateMachine.history().isEnabled()) {
            return null;
        }
        long now = wallClock.getAsLong();
        boolean due = Math.abs(now - stampedMillis) >= INTERVAL_MILLIS
                || (caughtUp && stateMachine.history().awaitsFirstStamp());
        if (!due || now <= 0) {
            return null;
        }
        Proposal proposal = raft.propose(CommandCodec.encode(new HistoryCommand.Stamp(now)));
        if (proposal instanceof Proposal.Accepted stamp) {
            stampedMillis = now;
            pendingIndex = stamp.id().index();
            return null;
        }
        return proposal;
    }
}
