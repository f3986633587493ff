package io.balsa.node.write;

import io.balsa.kv.IdempotencyLookup;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.WriteResult;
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
 * Ensures that a write with an idempotency key is applied at most once, however late it is retried.
 *
 * <p>The state stores a bounded number of idempotency keys, so a key that is not found may be either new or evicted.
 * The leader distinguishes the two before it proposes the command. For this check, the state must have applied every
 * entry that may contain an earlier attempt: all entries of earlier terms, and this leader's own entries with the same
 * key. Used only by the Raft thread.
 */
final class IdempotentWrites {
    /**
     * A write that waits for the duplicate check.
     *
     * @param key the idempotency key, or null if the command has none
     * @param since a store revision from before the first attempt was sent
     * @param leaderDeadlineTick the tick at which the write is rejected if there is still no leader
     */
    record Attempt(
            ByteBuffer command,
            @Nullable ByteBuffer key,
            long since,
            long deadlineTick,
            long leaderDeadlineTick,
            Consumer<WriteResult> reply) {}

    /** Receives the result of the duplicate check for each write. */
    interface Listener {
        /** Called with the result of proposing the write, which may be a rejection. */
        void proposed(Attempt attempt, Proposal proposal);

        /** Called if an earlier attempt was applied, or if one may have been applied and its record evicted. */
        void foundEarlierAttempt(Attempt attempt, IdempotencyLookup lookup);

        /** Called if the write timed out while entries that may contain an earlier attempt were still unapplied. */
        void timedOut(Attempt attempt);
    }

    private record Proposed(ByteBuffer key, long index) {}

    private final Proposals proposals;
    private final int leaderWaitTicks;
    private final ArrayDeque<Attempt> waiting = new ArrayDeque<>();

    /** The entries with an idempotency key that this leader has proposed and not yet applied. */
    private final ArrayDeque<Proposed> inFlight = new ArrayDeque<>();

    private final Map<ByteBuffer, Long> inFlightByKey = new HashMap<>();
    private long term;

    /** @param leaderWaitTicks the maximum time that a write waits for a leader */
    IdempotentWrites(Proposals proposals, int leaderWaitTicks) {
        this.proposals = proposals;
        this.leaderWaitTicks = leaderWaitTicks;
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
                tick + Math.min(timeoutTicks, leaderWaitTicks),
                reply));
    }

    /** Runs the duplicate check, in arrival order, for each write that no longer has to wait. */
    void decide(Raft raft, KvStateMachine stateMachine, long tick, Listener listener) {
        if (waiting.isEmpty() && inFlight.isEmpty()) {
            return;
        }
        pruneInFlight(raft.currentTerm(), stateMachine.lastApplied());
        List<Attempt> undecided = new ArrayList<>();
        for (Attempt next = waiting.poll(); next != null; next = waiting.poll()) {
            if (!raft.isLeader()) {
                Proposal refused = proposals.propose(next.command());
                if (HeldWrites.isAwaitingLeader(refused) && next.leaderDeadlineTick() > tick) {
                    undecided.add(next);
                } else {
                    listener.proposed(next, refused);
                }
            } else if (raft.replication().firstIndexOfTerm() > stateMachine.lastApplied() || isInFlight(next.key())) {
                if (next.deadlineTick() > tick) {
                    undecided.add(next);
                } else {
                    listener.timedOut(next);
                }
            } else {
                decide(next, stateMachine, tick, listener, undecided);
            }
        }
        waiting.addAll(undecided);
    }

    private void decide(
            Attempt attempt, KvStateMachine stateMachine, long tick, Listener listener, List<Attempt> undecided) {
        IdempotencyLookup lookup = stateMachine.lookupEarlierAttempt(attempt.command(), attempt.since());
        if (lookup.outcome() != null || lookup.possiblyEvicted()) {
            listener.foundEarlierAttempt(attempt, lookup);
            return;
        }
        Proposal proposal = proposals.propose(attempt.command());
        if (HeldWrites.isAwaitingLeader(proposal) && attempt.leaderDeadlineTick() > tick) {
            undecided.add(attempt);
            return;
        }
        ByteBuffer key = attempt.key();
        if (proposal instanceof Proposal.Accepted accepted && key != null) {
            inFlight.add(new Proposed(key, accepted.id().index()));
            inFlightByKey.put(key, accepted.id().index());
        }
        listener.proposed(attempt, proposal);
    }

    private boolean isInFlight(@Nullable ByteBuffer key) {
        return key != null && inFlightByKey.containsKey(key);
    }

    /**
     * Stops tracking proposals that have been applied or belong to an earlier term. A retry of such a write is detected
     * in the state machine instead, because a new leader applies all entries of earlier terms before it checks for
     * retries.
     */
    private void pruneInFlight(long currentTerm, long lastApplied) {
        if (currentTerm != term) {
            term = currentTerm;
            inFlight.clear();
            inFlightByKey.clear();
        }
        while (!inFlight.isEmpty() && inFlight.getFirst().index() <= lastApplied) {
            inFlightByKey.remove(inFlight.removeFirst().key());
        }
    }

    List<Attempt> drain() {
        List<Attempt> all = List.copyOf(waiting);
        waiting.clear();
        return all;
    }
}
