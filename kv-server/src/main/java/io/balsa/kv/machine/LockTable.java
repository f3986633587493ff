package io.balsa.kv.machine;

import io.balsa.kv.Holder;
import io.balsa.kv.Key;
import io.balsa.kv.LockListener;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.Waiter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stores locks. Each lock is a doubly linked queue of leases. The first lease holds the lock, and its ID is the fencing
 * token. A free lock has no record. Owned by the state machine's thread.
 */
final class LockTable {
    private static final int LAST_AT = 8;
    private static final int STEP_DOWN_AT = 16;
    private static final int WAITERS_EXAMINED_MAX = 100;
    private static final ByteBuffer NO_VALUE = ByteBuffer.allocate(0).asReadOnlyBuffer();

    final HolderEvents holders = new HolderEvents();

    private final Records records;
    private final LeaseTable leases;
    private final ChangeRecorder changes;
    private LockListener listener = LockListener.NONE;

    LockTable(Records records, LeaseTable leases, ChangeRecorder changes) {
        this.records = records;
        this.leases = leases;
        this.changes = changes;
    }

    void setListener(LockListener newListener) {
        listener = newListener;
    }

    /** Returns the fencing token (lease ID) of the lock's holder, or 0 if the lock is free. */
    long holder(Key name) {
        byte[] queue = records.get(Tables.lockRecord(name));
        return queue == null ? 0 : Tables.number(queue, 0);
    }

    boolean satisfies(TxnCondition.OnLock condition) {
        long holder = holder(condition.name());
        return switch (condition) {
            case TxnCondition.HolderIs expected -> holder == expected.fence();
            case TxnCondition.QueueValuesAre expected -> haveValue(holder, expected.fence(), expected.value());
        };
    }

    /** Returns whether the entries from {@code first} to {@code last}, or to the end if that is 0, all have the value. */
    private boolean haveValue(long first, long last, ByteBuffer value) {
        long next = first;
        for (int seen = 0; next != 0 && seen < TxnCondition.QueueValuesAre.ENTRIES_MAX; seen++) {
            StoredLease lease = findQueued(next);
            if (lease == null || !queueEntryOf(lease).value().equals(value)) {
                return false;
            }
            if (next == last) {
                return true;
            }
            next = queueEntryOf(lease).next();
        }
        return next == 0 && last == 0;
    }

    /** Returns the value that the holder supplied when it requested the lock. */
    ByteBuffer valueOf(long holder) {
        StoredLease lease = findQueued(holder);
        return lease == null ? NO_VALUE : queueEntryOf(lease).value();
    }

    /**
     * Returns the lock's holder, or null if the lock is free or the holder's lease has expired.
     *
     * @param queueMax the maximum number of waiters to include
     */
    @Nullable
    Holder find(Key name, int queueMax) {
        StoredLease lease = findQueued(holder(name));
        return lease == null || leases.isExpired(lease)
                ? null
                : new Holder(
                        name,
                        lease.id(),
                        queueEntryOf(lease).value(),
                        lease.ttlMillis(),
                        leases.remainingMillis(lease),
                        waitersAfter(lease, queueMax),
                        askedBy(lease));
    }

    private List<Waiter> waitersAfter(StoredLease holder, int max) {
        if (max == 0) {
            return List.of();
        }
        List<Waiter> queue = new ArrayList<>();
        StoredLease next = findQueued(queueEntryOf(holder).next());
        for (int seen = 0; next != null && seen < max; seen++) {
            if (!leases.isExpired(next)) {
                queue.add(new Waiter(
                        next.id(), queueEntryOf(next).value(), next.ttlMillis(), leases.remainingMillis(next)));
            }
            next = findQueued(queueEntryOf(next).next());
        }
        return queue;
    }

    /** Appends the lease {@code id} to the lock's queue, and returns the queue entry to store in that new lease. */
    StoredLease.QueueEntry join(Key name, long id, ByteBuffer value) {
        byte[] record = Tables.lockRecord(name);
        byte[] queue = records.get(record);
        StoredLease last = queue == null ? null : findQueued(Tables.number(queue, LAST_AT));
        if (queue == null || last == null) {
            records.put(record, queue, Tables.numbers(id, id));
            changes.lockChanged(id, record, id, value);
            return new StoredLease.QueueEntry(0, 0, name, value);
        }
        leases.update(last, last.withQueueEntry(queueEntryOf(last).withNext(id)));
        records.put(record, queue, withLast(queue, id));
        return new StoredLease.QueueEntry(last.id(), 0, name, value);
    }

    /**
     * Removes a lease from its lock's queue, which may pass the lock to the next waiter. A waiter's lease deadline
     * includes its maximum waiting time, so the new holder's deadline is shortened to one TTL from now. An earlier
     * deadline is kept, because the waiter's client may have died.
     *
     * @param revision the revision at which a change of holder is reported
     */
    void leave(StoredLease lease, long revision) {
        StoredLease.QueueEntry queueEntry = queueEntryOf(lease);
        StoredLease previous = findQueued(queueEntry.previous());
        StoredLease next = findQueued(queueEntry.next());
        if (previous != null) {
            leases.update(
                    previous, previous.withQueueEntry(queueEntryOf(previous).withNext(queueEntry.next())));
        }
        if (next != null) {
            StoredLease moved = next.withQueueEntry(queueEntryOf(next).withPrevious(queueEntry.previous()));
            boolean holds = previous == null && !leases.isExpired(next);
            long deadline = Math.min(next.deadline(), leases.deadline(next.ttlMillis()));
            leases.update(next, holds ? moved.withDeadline(deadline) : moved);
            if (previous == null) {
                holders.reachedHead(next, holds);
            }
            if (holds) {
                listener.queueEntryChanged(next.id());
                changes.lockChanged(
                        revision,
                        Tables.lockRecord(queueEntry.name()),
                        next.id(),
                        queueEntryOf(next).value());
            }
        }
        listener.queueEntryChanged(lease.id());
        if (previous == null && next == null) {
            changes.lockChanged(revision, Tables.lockRecord(queueEntry.name()), 0, NO_VALUE);
        }
        if (previous == null || next == null) {
            updateEnds(queueEntry.name(), previous, next);
        }
    }

    /** Updates or removes the lock's record after its first or last lease has left the queue. */
    private void updateEnds(Key name, @Nullable StoredLease previous, @Nullable StoredLease next) {
        byte[] record = Tables.lockRecord(name);
        byte[] queue = records.get(record);
        if (queue == null || (previous == null && next == null)) {
            records.remove(record, queue);
            return;
        }
        long first = previous == null && next != null ? next.id() : Tables.number(queue, 0);
        long last = next == null && previous != null ? previous.id() : Tables.number(queue, LAST_AT);
        records.put(record, queue, previous == null ? Tables.numbers(first, last) : withLast(queue, last));
    }

    /** Returns a lock's record with another last lease. The holder stays, and so does a request to step down. */
    private static byte[] withLast(byte[] queue, long last) {
        byte[] changed = queue.clone();
        ByteBuffer.wrap(changed).putLong(LAST_AT, last);
        return changed;
    }

    /** Returns whether a lease that has not expired waits behind the holder. */
    boolean hasWaiter(StoredLease holder) {
        return !waitersAfter(holder, WAITERS_EXAMINED_MAX).isEmpty();
    }

    /** Marks the lock's holder, which must not be marked yet. {@code user} is empty without authentication. */
    void askToStepDown(Key name, String user) {
        byte[] record = Tables.lockRecord(name);
        byte[] queue = Objects.requireNonNull(records.get(record));
        byte[] marked = new byte[STEP_DOWN_AT + 1 + user.length()];
        ByteBuffer.wrap(marked).put(queue).put((byte) 1).put(user.getBytes(StandardCharsets.US_ASCII));
        records.put(record, queue, marked);
    }

    /** Returns the user who asked the lease to step down, an empty string if that is unknown, or null if none did. */
    @Nullable
    String askedBy(StoredLease lease) {
        StoredLease.QueueEntry entry = lease.queueEntry();
        byte[] queue = entry == null || entry.previous() != 0 ? null : records.get(Tables.lockRecord(entry.name()));
        return queue == null || queue.length == STEP_DOWN_AT
                ? null
                : new String(queue, STEP_DOWN_AT + 1, queue.length - STEP_DOWN_AT - 1, StandardCharsets.US_ASCII);
    }

    /**
     * Returns a queued lease, or null for ID 0. Also null if the lease is missing from a diverged state, which
     * comparing state hashes will detect.
     */
    private @Nullable StoredLease findQueued(long lease) {
        StoredLease found = lease == 0 ? null : leases.find(lease);
        return found == null || found.queueEntry() == null ? null : found;
    }

    private static StoredLease.QueueEntry queueEntryOf(StoredLease lease) {
        return Objects.requireNonNull(lease.queueEntry());
    }
}
