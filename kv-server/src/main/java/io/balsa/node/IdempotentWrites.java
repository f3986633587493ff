package io.balsa.node;

import io.balsa.kv.IdempotencyLookup;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.raft.Proposal;
import io.balsa.raft.Raft;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that a write with an idempotency key is applied at most once, however late it is retried. The state remembers
 * a bounded number of keys, so one that it does not know is new or forgotten, and the log cannot tell the two apart.
 * The leader can: it proposes a command only when the state has applied all that may hold an earlier attempt, which is
 * everything from before its own term and whatever it has proposed under the same key. Owned by the Raft thread.
 */
final class IdempotentWrites {
    /**
     * One that has yet to be decided.
     *
     * @param key null: it has none, and is a write like any other
     * @param since a revision that the store had before the first attempt
     * @param patienceTick when it is refused, if there is no leader by then
     */
    record Attempt(
            ByteBuffer command,
            @Nullable ByteBuffer key,
            long since,
            long deadlineTick,
            long patienceTick,
            Consumer<WriteResult> reply) {}

    /** What becomes of an attempt. */
    interface Decided {
        /** It was proposed, or cannot be. */
        void proposed(Attempt attempt, Proposal proposal);

        /** An earlier attempt answers it, or nobody can tell. */
        void answered(Attempt attempt, IdempotencyLookup precedent);

        /** An earlier attempt is still on its way when its time is over. */
        void late(Attempt attempt);
    }

    private record Proposed(ByteBuffer key, long index) {}

    private final Proposals proposals;
    private final int patienceTicks;
    private final ArrayDeque<Attempt> waiting = new ArrayDeque<>();

    /** This leader's, until they are applied. */
    private final ArrayDeque<Proposed> underWay = new ArrayDeque<>();

    private final Map<ByteBuffer, Long> indexes = new HashMap<>();
    private long term;

    /** @param patienceTicks how long one waits for a leader at most */
    IdempotentWrites(Proposals proposals, int patienceTicks) {
        this.proposals = proposals;
        this.patienceTicks = patienceTicks;
    }

    int size() {
        return waiting.size();
    }

    void add(ByteBuffer command, long since, long tick, int timeoutTicks, Consumer<WriteResult> reply) {
        waiting.add(new Attempt(
                command,
                CommandCodec.idempotencyKey(command),
                since,
                tick + timeoutTicks,
                tick + Math.min(timeoutTicks, patienceTicks),
                reply));
    }

    /** Decides those that can be decided now, in the order in which they came. */
    void decide(Raft raft, KvStateMachine stateMachine, long tick, Decided decided) {
        if (waiting.isEmpty() && underWay.isEmpty()) {
            return;
        }
        forget(raft.currentTerm(), stateMachine.lastApplied());
        List<Attempt> undecided = new ArrayList<>();
        for (Attempt next = waiting.poll(); next != null; next = waiting.poll()) {
            if (!raft.isLeader()) {
                Proposal refused = proposals.propose(next.command());
                if (HeldWrites.isWorthWaiting(refused) && next.patienceTick() > tick) {
                    undecided.add(next);
                } else {
                    decided.proposed(next, refused);
                }
            } else if (raft.replication().firstIndexOfTerm() > stateMachine.lastApplied() || isUnderWay(next.key())) {
                if (next.deadlineTick() > tick) {
                    undecided.add(next);
                } else {
                    decided.late(next);
                }
            } else {
                decide(next, stateMachine, tick, decided, undecided);
            }
        }
        waiting.addAll(undecided);
    }

    private void decide(
            Attempt attempt, KvStateMachine stateMachine, long tick, Decided decided, List<Attempt> undecided) {
        IdempotencyLookup precedent = stateMachine.precedent(attempt.command(), attempt.since());
        if (precedent.outcome() != null || precedent.forgotten()) {
            decided.answered(attempt, precedent);
            return;
        }
        Proposal proposal = proposals.propose(attempt.command());
        if (HeldWrites.isWorthWaiting(proposal) && attempt.patienceTick() > tick) {
            undecided.add(attempt);
            return;
        }
        ByteBuffer key = attempt.key();
        if (proposal instanceof Proposal.Accepted accepted && key != null) {
            underWay.add(new Proposed(key, accepted.id().index()));
            indexes.put(key, accepted.id().index());
        }
        decided.proposed(attempt, proposal);
    }

    private boolean isUnderWay(@Nullable ByteBuffer key) {
        return key != null && indexes.containsKey(key);
    }

    /** What is applied is in the state, and what an earlier term has left lies in front of the present one. */
    private void forget(long currentTerm, long lastApplied) {
        if (currentTerm != term) {
            term = currentTerm;
            underWay.clear();
            indexes.clear();
        }
        while (!underWay.isEmpty() && underWay.getFirst().index() <= lastApplied) {
            indexes.remove(underWay.removeFirst().key());
        }
    }

    /** All that wait; none is left. */
    List<Attempt> take() {
        List<Attempt> all = List.copyOf(waiting);
        waiting.clear();
        return all;
    }
}
