package io.balsa.kv;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Hears of each change of a key, in the order of the log; called on the state machine's thread, and must return at once. */
public interface ChangeListener {
    /** Keeps nothing. */
    ChangeListener NONE = new ChangeListener() {
        @Override
        public void changed(long revision, byte[] keyRecord, byte @Nullable [] record) {}

        @Override
        public void replaced(long revision) {}
    };

    /**
     * A key was put or removed.
     *
     * @param revision the same for all changes of one entry of the log
     * @param keyRecord where the state keeps the key; never changed afterwards
     * @param record what it holds now; never changed afterwards. Null: the key is gone
     */
    void changed(long revision, byte[] keyRecord, byte @Nullable [] record);

    /** A key was removed, since the time of its lease was over. */
    default void expired(long revision, byte[] keyRecord) {
        changed(revision, keyRecord, null);
    }

    /**
     * Replaces {@link #changed} and {@link #expired} for a change that history has recorded.
     *
     * @param previous the key's record before the change; null if it did not exist
     */
    default void changedFrom(
            long revision, byte[] keyRecord, byte @Nullable [] previous, byte @Nullable [] record, boolean expired) {
        if (expired) {
            expired(revision, keyRecord);
        } else {
            changed(revision, keyRecord, record);
        }
    }

    /**
     * A lock has another holder.
     *
     * @param lockRecord where the state keeps the lock; never changed afterwards
     * @param fence 0: nobody holds it
     */
    default void lockChanged(long revision, byte[] lockRecord, long fence, ByteBuffer value) {}

    /** The state is another one, at this revision: what lies between it and the last change is not known. */
    void replaced(long revision);
}
