package io.balsa.storage.state;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Finds a key's record by checking the candidate locations in the {@link KeyIndex}. Owned by one thread. */
final class RecordFinder {
    /** A checksum covers the whole record: a partial read verifies it if that takes no more than this beyond the part. */
    private static final int CHECKED_EXCESS_BYTES = 32 << 10;

    private final KeyIndex index;
    private final LongFunction<ByteBuffer> segments;
    private final Segment found;

    /** @param segments the segment of a number; each is read before the next is asked for */
    RecordFinder(Path file, KeyIndex index, LongFunction<ByteBuffer> segments) {
        this.index = index;
        this.segments = segments;
        this.found = new Segment(file);
    }

    /** A copy of the key's value; null: the key is not there. */
    byte @Nullable [] get(byte[] key) {
        return get(key, Integer.MAX_VALUE);
    }

    /** The same, cut off after {@code bytesMax}. */
    byte @Nullable [] get(byte[] key, int bytesMax) {
        if (slotOf(key, key.length, index.hash(key, key.length)) == KeyIndex.NONE) {
            return null;
        }
        if (found.recordBytes() - bytesMax <= CHECKED_EXCESS_BYTES) {
            found.check();
        }
        return found.value(bytesMax);
    }

    /** The slot of the key that the first {@code keyBytes} are, or {@link KeyIndex#NONE}. */
    long slotOf(byte[] key, int keyBytes, long hash) {
        for (long slot = index.find(hash); slot != KeyIndex.NONE; slot = index.findNext(slot, hash)) {
            long place = index.placeAt(slot);
            found.seek(place, segments.apply(Segment.segmentOf(place)));
            if (Arrays.equals(found.key(), 0, found.keyBytes(), key, 0, keyBytes)) {
                return slot;
            }
            found.check(); // Or a damaged key would pass for another one.
        }
        return KeyIndex.NONE;
    }
}
