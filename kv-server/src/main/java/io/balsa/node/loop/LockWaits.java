package io.balsa.node.loop;

import io.balsa.kv.Holder;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.LockListener;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.Waiter;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Consistency;
import io.balsa.node.LockWait;
import io.balsa.node.Node;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.Timeouts;
import io.balsa.node.write.Proposals;
import io.balsa.raft.NodeId;
import io.balsa.raft.Raft;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Tracks the requests that wait for a lock on the leader. Each is indexed by the lease of its queue entry, so releasing
 * a lock wakes only the next client, however many are waiting. Used only by the Raft thread.
 */
final class LockWaits implements LockListener {
    private record Wait(LockWait kind, long deadlineTick, Consumer<ReadResult> reply) {}

    private final Raft raft;
    private final KvStateMachine stateMachine;
    private final Proposals proposals;
    private final AbandonedWaiters abandoned;
    private final Map<Long, Wait> waits = new HashMap<>();
    /**
     * The leases in {@link #waits} whose requests still need a response because they have acquired the lock or left its
     * queue.
     */
    private final List<Long> moved = new ArrayList<>();

    private long firstDeadlineTick = Long.MAX_VALUE;

    LockWaits(Raft raft, KvStateMachine stateMachine, Proposals proposals, AbandonedWaiters abandoned) {
        this.raft = raft;
        this.stateMachine = stateMachine;
        this.proposals = proposals;
        this.abandoned = abandoned;
        stateMachine.setLockListener(this);
    }

    int size() {
        return waits.size();
    }

    /** Returns a tick before which no wait times out. */
    long firstDeadlineTick() {
        return firstDeadlineTick;
    }

    void add(long lease, LockWait kind, long tick, int timeoutTicks, Consumer<ReadResult> reply) {
        if (!raft.isLeader()) {
            reject(reply, raft.leader() == null ? Refusal.NO_LEADER : Refusal.NOT_LEADER);
            return;
        }
        QueryResult.QueueEntry queueEntry = queueEntry(lease);
        if (!queueEntry.waits()) {
            respond(reply, queueEntry);
            admitSharers(kind, queueEntry);
            return;
        }
        Wait superseded = waits.remove(lease);
        if (superseded != null) {
            respond(superseded.reply(), queueEntry); // The client's new request supersedes its earlier one.
        }
        if (waits.size() >= Node.LOCK_WAITS_MAX) {
            reject(reply, Refusal.BUSY);
        } else {
            waits.put(lease, new Wait(kind, tick + timeoutTicks, reply));
            firstDeadlineTick = Math.min(firstDeadlineTick, tick + timeoutTicks);
            if (kind == LockWait.SERVER_RENEWED) {
                extendQueueEntry(queueEntry, (long) timeoutTicks * Timeouts.TICK_MILLIS);
            }
            admitSharers(kind, queueEntry);
        }
    }

    /**
     * Renews the waiter's lease if it could expire during this wait, as happens when a client repeats a wait that timed
     * out.
     */
    private void extendQueueEntry(QueryResult.QueueEntry queueEntry, long waitMillis) {
        if (queueEntry.remainingMillis() < waitMillis + queueEntry.ttlMillis() / 2) {
            long longer = Math.min(waitMillis, LeaseCommand.WAIT_MILLIS_MAX);
            // The result can be ignored: if this server has lost leadership, the request that waits for the lock is
            // rejected anyway.
            var _ = proposals.propose(CommandCodec.encode(new LeaseCommand.KeepAlive(queueEntry.lease(), longer)));
        }
    }

    @Override
    public void queueEntryChanged(long lease) {
        abandoned.forget(lease);
        if (waits.containsKey(lease)) {
            moved.add(lease);
        }
    }

    /** Responds to the requests that have acquired the lock or lost their queue entry. Called between commands. */
    void respondToChanged() {
        if (moved.isEmpty()) {
            return;
        }
        for (long lease : moved) {
            QueryResult.QueueEntry queueEntry = queueEntry(lease);
            Wait wait = queueEntry.waits() ? null : waits.remove(lease);
            if (wait != null) {
                respond(wait.reply(), queueEntry);
                admitSharers(wait.kind(), queueEntry);
            }
        }
        moved.clear();
    }

    /** After an event of a shared wait, ends the shared waits that only entries with the same value precede. */
    private void admitSharers(LockWait kind, QueryResult.QueueEntry cause) {
        Holder known = cause.holder();
        if (kind != LockWait.SHARED || known == null) {
            return;
        }
        Query query = new Query.Lock(known.name(), TxnCondition.QueueValuesAre.ENTRIES_MAX - 1);
        Holder holder = Objects.requireNonNull(((QueryResult.Lock) stateMachine.query(query)).holder());
        for (Waiter next : holder.queue()) {
            if (!next.value().equals(holder.value())) {
                return;
            }
            Wait wait = waits.get(next.lease());
            if (wait != null && wait.kind() == LockWait.SHARED) {
                waits.remove(next.lease());
                long ttl = next.ttlMillis();
                long remaining = next.remainingMillis();
                Holder sharer = new Holder(holder.name(), next.lease(), next.value(), ttl, remaining, List.of(), null);
                respond(
                        wait.reply(),
                        new QueryResult.QueueEntry(cause.revision(), next.lease(), ttl, remaining, sharer));
            }
        }
    }

    /** Removes abandoned queue entries, and responds to each timed-out request with the status of its entry. */
    void expire(long tick) {
        abandoned.sweep(tick, raft.isLeader(), waits::containsKey);
        firstDeadlineTick = Long.MAX_VALUE;
        waits.entrySet().removeIf(wait -> {
            boolean isExpired = wait.getValue().deadlineTick() <= tick;
            if (isExpired) {
                respond(wait.getValue().reply(), queueEntry(wait.getKey()));
            } else {
                firstDeadlineTick = Math.min(firstDeadlineTick, wait.getValue().deadlineTick());
            }
            return isExpired;
        });
    }

    /** Rejects all waiting requests, because this server has lost leadership or is stopping. */
    void rejectAll(Refusal reason) {
        List<Wait> all = List.copyOf(waits.values());
        waits.clear();
        all.forEach(wait -> reject(wait.reply(), reason));
    }

    private QueryResult.QueueEntry queueEntry(long lease) {
        return (QueryResult.QueueEntry) stateMachine.query(new Query.QueueEntry(lease));
    }

    private void respond(Consumer<ReadResult> reply, QueryResult.QueueEntry queueEntry) {
        reply.accept(new ReadResult.Served(queueEntry, Consistency.LINEARIZABLE, raft.leader(), raft.currentTerm()));
    }

    private void reject(Consumer<ReadResult> reply, Refusal reason) {
        NodeId leader = raft.leader();
        reply.accept(new ReadResult.Refused(reason, leader, raft.currentTerm()));
    }
}
