package io.balsa.node.write;

import io.balsa.kv.HistoryCommand;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Timeouts;
import io.balsa.raft.Proposal;
import io.balsa.raft.Raft;

/**
 * Proposes {@link HistoryCommand.Trim} while this server is the leader and history is not empty. Each trim advances the
 * replicated clock that measures the age of recorded changes. Used only by the Raft thread.
 *
 * <p>Time without a leader is not counted, which only retains history for longer. The clock also stops just before the
 * changes of the current revision would expire, so that a watch can always start at that revision.
 */
public final class HistoryTrimmer {
    private final Raft raft;
    private final KvStateMachine stateMachine;
    private int elapsedMillis;

    /**
     * The log index of the last proposed trim command. Only one is in flight, so that removing a large history does not
     * delay writes.
     */
    private long proposedIndex;

    public HistoryTrimmer(Raft raft, KvStateMachine stateMachine) {
        this.raft = raft;
        this.stateMachine = stateMachine;
    }

    public void tick() {
        if (!raft.isLeader()) {
            elapsedMillis = 0;
            proposedIndex = 0;
            return;
        }
        long interval = stateMachine.history().millisBetweenTrims();
        if (interval == Long.MAX_VALUE) {
            elapsedMillis = 0;
            return;
        }
        // Each trim command advances the clock that measures the age of history. Advance it by at most one trim
        // interval, because a larger jump would make recent changes expire early.
        elapsedMillis = (int) Math.min(elapsedMillis + Timeouts.TICK_MILLIS, interval);
        int reported = (int) Math.min(elapsedMillis, stateMachine.history().millisUntilCurrentChangesExpire());
        if (((elapsedMillis >= interval && reported > 0)
                        || stateMachine.history().hasChangesToDrop())
                && stateMachine.lastApplied() >= proposedIndex
                && raft.propose(CommandCodec.encode(new HistoryCommand.Trim(reported)))
                        instanceof Proposal.Accepted trim) {
            elapsedMillis = 0;
            proposedIndex = trim.id().index();
        }
    }
}
