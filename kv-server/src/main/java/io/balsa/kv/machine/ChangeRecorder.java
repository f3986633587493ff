package io.balsa.kv.machine;

import io.balsa.kv.ChangeListener;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Passes each change to the {@link ChangeListener} and, while history is on, to {@link History}. Both see the same
 * order.
 *
 * <p>History needs the previous value of a deleted key. Range deletes and lease removals read those values later,
 * incrementally. Their changes, and any lock changes in between, are deferred until then. Owned by the state machine's
 * thread.
 */
final class ChangeRecorder {
    private final ChangeListener listener;
    private final History history;

    /** The changes that are not reported yet, in order. The first one is always a removal. */
    private final ArrayDeque<Deferred> deferred = new ArrayDeque<>();

    private sealed interface Deferred {}

    private record Removal(long revision, boolean expired) implements Deferred {}

    @SuppressWarnings("ArrayRecordComponent") // Never compared with equals().
    private record LockChange(long revision, byte[] lockRecord, long fence, ByteBuffer value) implements Deferred {}

    ChangeRecorder(ChangeListener listener, History history) {
        this.listener = listener;
        this.history = history;
    }

    /** Returns whether {@link #changed} needs the previous record including its value, not only its metadata. */
    boolean needsPrevious() {
        return history.isRecording();
    }

    boolean hasDeferred() {
        return !deferred.isEmpty();
    }

    /** Reports that a key's record was replaced. A null record means that the key did not exist, or no longer does. */
    void changed(long revision, byte[] keyRecord, byte @Nullable [] before, byte @Nullable [] after) {
        report(revision, keyRecord, before, after, false);
    }

    /**
     * Reports the delete of keys whose records will be removed later. Call {@link #removed} for each such key once it
     * is, in the same order.
     */
    void willRemove(long revision, List<byte[]> keyRecords, boolean expired) {
        if (history.isEnabled()) {
            // The keys share one object, because there may be 120,000 of them.
            deferred.addAll(Collections.nCopies(keyRecords.size(), new Removal(revision, expired)));
        } else {
            keyRecords.forEach(keyRecord -> report(revision, keyRecord, null, null, expired));
        }
    }

    void removed(byte[] keyRecord, byte @Nullable [] before) {
        if (deferred.poll() instanceof Removal removal) {
            report(removal.revision(), keyRecord, before, null, removal.expired());
            while (deferred.peek() instanceof LockChange lock) {
                deferred.remove();
                report(lock);
            }
        }
    }

    void lockChanged(long revision, byte[] lockRecord, long fence, ByteBuffer value) {
        LockChange change = new LockChange(revision, lockRecord, fence, value);
        if (deferred.isEmpty()) {
            report(change);
        } else {
            deferred.add(change);
        }
    }

    private void report(
            long revision, byte[] keyRecord, byte @Nullable [] before, byte @Nullable [] after, boolean expired) {
        if (history.isEnabled()
                && history.record(
                        revision, ChangeLog.kind(after, expired), keyRecord, orEmpty(after), orEmpty(before))) {
            listener.changedFrom(revision, keyRecord, before, after, expired);
        } else if (expired) {
            listener.expired(revision, keyRecord);
        } else {
            listener.changed(revision, keyRecord, after);
        }
    }

    private void report(LockChange lock) {
        if (history.isEnabled()) {
            byte[] holder = ChangeLog.holderRecord(lock.fence(), lock.value());
            boolean unused = history.record(
                    lock.revision(), ChangeLog.LOCK, lock.lockRecord(), holder, RecordedChange.NO_VERSION);
        }
        listener.lockChanged(lock.revision(), lock.lockRecord(), lock.fence(), lock.value());
    }

    private static byte[] orEmpty(byte @Nullable [] record) {
        return record == null ? RecordedChange.NO_VERSION : record;
    }
}
