package io.balsa.kv.machine;

import io.balsa.kv.Key;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Collects the locks whose claims {@link Permits} must examine before the current log entry ends. Owned by the state
 * machine's thread.
 */
final class DueClaims {
    private final Records records;
    private final LeaseTable leases;
    private final TreeSet<Key> locks = new TreeSet<>();
    /** The locks whose new first entry has not been reported to watches, which see one change per lock and revision. */
    private final Set<Key> unreported = new TreeSet<>();

    private final Set<Key> removedPermits = new TreeSet<>();

    DueClaims(Records records, LeaseTable leases) {
        this.records = records;
        this.leases = leases;
    }

    void clear() {
        locks.clear();
        unreported.clear();
        removedPermits.clear();
    }

    /** Notes that a claim has become the first entry of this lock's queue. */
    void reachedHead(Key lock) {
        locks.add(lock);
        unreported.add(lock);
    }

    /** Notes that an entry has left this lock's queue, which may let a later reader pass. */
    void entryLeft(Key lock) {
        if (leases.mayHaveClaims()) {
            locks.add(lock);
        }
    }

    /** Notes the removal of any key, which may free a permit. */
    void keyRemoved(byte[] keyRecord) {
        Key lock = leases.mayHaveClaims() ? Permits.lockOf(keyRecord, 1) : null;
        if (lock != null && records.get(Tables.lockRecord(lock)) != null) {
            locks.add(lock);
            removedPermits.add(Tables.key(keyRecord));
        }
    }

    /** Removes and returns the next lock, or null if there is none. */
    @Nullable
    Key poll() {
        return locks.pollFirst();
    }

    /** Returns whether the lock's first entry is unreported, and forgets that. */
    boolean takeUnreported(Key lock) {
        return unreported.remove(lock);
    }

    boolean wasRemoved(Key permit) {
        return removedPermits.contains(permit);
    }
}
