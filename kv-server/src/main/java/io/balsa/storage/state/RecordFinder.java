package io.balsa.storage.state;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Finds a key's record by checking the candidate locations in the {@link KeyIndex}. Owned by one thread. */
final class RecordFinder {
    /**
     * Verifying a checksum requires reading the whole record. A read of only the start of a value therefore skips the
     * verification if the record exceeds the requested length by more than this many bytes.
     */
    private static final int CHECKED_EXCESS_BYTES = 32 << 10;

    private final KeyIndex index;
    private final LongFunction<ByteBuffer> segments;
    private final Segment found;

    /** @param segments loads a segment by its number; the buffer needs to be valid only until the next call */
    RecordFinder(Path file, KeyIndex index, LongFunction<ByteBuffer> segments) {
        this.index = index;
        this.segments = segments;
        this.found = new Segment(file);
    }

    /** Returns a copy of the key's value truncated to {@code bytesMax}, or null if the key does not exist. */
    byte @Nullable [] get(byte[] key, int bytesMax) {
        if (slotOf(key, key.length, index.hash(key, key.length)) == KeyIndex.NONE) {
            return null;
        }
        if (found.recordBytes() - bytesMax <= CHECKED_EXCESS_BYTES) {
            found.check();
        }
        return found.value(bytesMax);
    }

    /** Returns the index slot of the key in the first {@code keyBytes} of {@code key}, or {@link KeyIndex#NONE}. */
    long slotOf(byte[] key, int keyBytes, long hash) {
        for (long slot = index.find(hash); slot != KeyIndex.NONE; slot = index.findNext(slot, hash)) {
            long location = index.locationAt(slot);
            found.seek(location, segments.apply(Segment.segmentOf(location)));
            if (Arrays.equals(found.key(), 0, found.keyBytes(), key, 0, keyBytes)) {
                return slot;
            }
            found.check(); // Otherwise a corrupt key would be mistaken for a hash collision.
        }
        return KeyIndex.NONE;
    }
}
