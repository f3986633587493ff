package io.balsa.kv.machine;

import io.balsa.kv.ChangeListener;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Passes each change to the {@link ChangeListener} and, while history is on, to {@link History}. Both see the same
 * order. Owned by the state machine's thread.
 */
final class ChangeRecorder {
    private final ChangeListener listener;
    private final History history;
    private final PendingSteps pending;

    ChangeRecorder(ChangeListener listener, History history, PendingSteps pending) {
        this.pending = pending;
        this.listener = listener;
        this.history = history;
    }

    /** Returns whether {@link #changed} needs the previous record including its value, not only its metadata. */
    boolean needsPrevious() {
        return history.recordsPreviousValues();
    }

    /** Reports that a key's record was replaced. A null record means that the key did not exist, or no longer does. */
    void changed(long revision, byte[] keyRecord, byte @Nullable [] before, byte @Nullable [] after) {
        report(revision, keyRecord, before, after, false);
    }

    /** Reports that a key was deleted, or that its lease has {@code expired}. */
    void removed(long revision, byte[] keyRecord, byte @Nullable [] before, boolean expired) {
        report(revision, keyRecord, before, null, expired);
    }

    /** Reports a lock's new holder, after the pending removals of keys. */
    void lockChanged(long revision, byte[] lockRecord, long fence, ByteBuffer value) {
        pending.runInOrder(() -> {
            if (history.isEnabled()) {
                byte[] holder = ChangeLog.holderRecord(fence, value);
                var _ = history.record(revision, ChangeLog.LOCK, lockRecord, holder, RecordedChange.NO_VERSION);
            }
            listener.lockChanged(revision, lockRecord, fence, value);
        });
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

    private static byte[] orEmpty(byte @Nullable [] record) {
        return record == null ? RecordedChange.NO_VERSION : record;
    }
}
