package io.balsa.node.write;

import io.balsa.node.ChangeResult;
import io.balsa.raft.Proposal;
import io.balsa.raft.Raft;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Holds removals and promotions until the voters have responded; see {@link Proposal.Unconfirmed}. They are not in the
 * log. Used only by the Raft thread.
 */
final class UnconfirmedChanges {
    /** @param deadlineTick the tick at which the client's request times out */
    record Waiting(Proposal.Unconfirmed request, long deadlineTick, Consumer<ChangeResult> reply) {}

    /** Receives the result of each new attempt, and adds the change again if it is still unconfirmed. */
    interface Listener {
        void accept(Proposal proposal, long deadlineTick, Consumer<ChangeResult> reply);
    }

    private final List<Waiting> waiting = new ArrayList<>();
    private final Raft raft;

    UnconfirmedChanges(Raft raft) {
        this.raft = raft;
    }

    int size() {
        return waiting.size();
    }

    void add(Proposal.Unconfirmed request, long deadlineTick, Consumer<ChangeResult> reply) {
        waiting.add(new Waiting(request, deadlineTick, reply));
    }

    /** Proposes each change again, or rejects it if its deadline has passed. */
    void resume(long tick, Listener listener) {
        if (waiting.isEmpty()) {
            return;
        }
        for (Waiting change : drain()) {
            Proposal proposal = tick < change.deadlineTick()
                    ? raft.resumeChange(change.request())
                    : new Proposal.Rejected(
                            Proposal.Reason.WOULD_COST_THE_QUORUM,
                            "no majority of the resulting voters responded within the request's timeout",
                            raft.membership().revision());
            listener.accept(proposal, change.deadlineTick(), change.reply());
        }
    }

    List<Waiting> drain() {
        List<Waiting> all = List.copyOf(waiting);
        waiting.clear();
        return all;
    }
}
