package io.balsa.kv;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What one revision did to one key, or to one lock.
 *
 * @param key or the name of the lock
 * @param now what the key holds since; null: it is gone
 * @param expired it is gone as the time of its lease was over
 * @param lock who holds the lock since; null: this is about a key
 * @param previous what the key held before; null if it did not exist, or if that is not known
 * @param previousKnown whether {@code previous} was recorded: never for a lock, while history is off, or beyond the limit of
 *     what history records for one write
 */
public record Change(
        long revision,
        Key key,
        @Nullable KeyValue now,
        boolean expired,
        @Nullable Lock lock,
        @Nullable KeyValue previous,
        boolean previousKnown) {
    /**
     * Who holds a lock.
     *
     * @param fence 0: nobody
     * @param value what the holder says of itself; read-only, position 0 to limit
     */
    public record Lock(long fence, ByteBuffer value) {}

    /** Creates a change whose previous value is not known. */
    public Change(long revision, Key key, @Nullable KeyValue now, boolean expired, @Nullable Lock lock) {
        this(revision, key, now, expired, lock, null, false);
    }

    /** Of a key that was put or deleted. */
    public Change(long revision, Key key, @Nullable KeyValue now) {
        this(revision, key, now, false, null);
    }

    public static Change ofLock(long revision, Key name, long fence, ByteBuffer value) {
        return new Change(revision, name, null, false, new Lock(fence, value));
    }
}
