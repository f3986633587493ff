package io.balsa.node.write;

import io.balsa.node.WriteResult;
import io.balsa.raft.Proposal;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Holds writes that arrive while no leader can accept them; see {@link #isAwaitingLeader}. They wait for up to one
 * election timeout, so that their clients learn of the new leader immediately instead of polling. Held writes are not
 * in the log. Used only by the Raft thread.
 */
final class HeldWrites {
    /**
     * A write that waits for a leader.
     *
     * @param deadlineTick the tick at which the client's request times out
     * @param leaderDeadlineTick the tick at which the write is rejected if there is still no leader
     */
    record Held(ByteBuffer command, long deadlineTick, long leaderDeadlineTick, Consumer<WriteResult> reply) {}

    /** Is told the result when a held write is finally proposed. */
    interface Listener {
        void accept(Held write, Proposal proposal);
    }

    private final ArrayDeque<Held> held = new ArrayDeque<>();
    private final Proposals proposals;
    private final int leaderWaitTicks;

    /** @param leaderWaitTicks the maximum time that a write waits for a leader */
    HeldWrites(Proposals proposals, int leaderWaitTicks) {
        this.proposals = proposals;
        this.leaderWaitTicks = leaderWaitTicks;
    }

    int size() {
        return held.size();
    }

    /**
     * Returns whether a proposal failed only because no leader is known, a leadership transfer is in progress, or the
     * leader cannot switch the command version yet.
     */
    static boolean isAwaitingLeader(Proposal proposal) {
        return switch (proposal) {
            case Proposal.Transferring _, Proposal.Rejected _ -> true;
            case Proposal.NotLeader notLeader -> notLeader.leader() == null;
            case Proposal.Accepted _, Proposal.Busy _, Proposal.UnsupportedByMember _, Proposal.Unconfirmed _ -> false;
        };
    }

    void add(ByteBuffer command, long tick, int timeoutTicks, Consumer<WriteResult> reply) {
        held.add(new Held(command, tick + timeoutTicks, tick + Math.min(timeoutTicks, leaderWaitTicks), reply));
    }

    /** Proposes the held writes in arrival order, unless they must still wait. */
    void propose(Listener listener) {
        while (!held.isEmpty()) {
            Proposal proposal = proposals.propose(held.getFirst().command());
            if (isAwaitingLeader(proposal)) {
                return;
            }
            listener.accept(held.removeFirst(), proposal);
        }
    }

    /** Proposes each write whose waiting time has expired one last time, and reports the result even if it fails. */
    void expire(long tick, Listener listener) {
        List<Held> expired = new ArrayList<>();
        held.removeIf(write -> write.leaderDeadlineTick() <= tick && expired.add(write));
        expired.forEach(write -> listener.accept(write, proposals.propose(write.command())));
    }

    List<Held> drain() {
        List<Held> all = List.copyOf(held);
        held.clear();
        return all;
    }
}
