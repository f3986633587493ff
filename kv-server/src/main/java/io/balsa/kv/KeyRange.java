package io.balsa.kv;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Keys from {@code start} (inclusive) to {@code end} (exclusive), as unsigned bytes.
 *
 * @param start may be empty: from the first key on
 * @param end null: to the last key
 */
@SuppressWarnings("ArrayRecordComponent") // Compared by content below.
public record KeyRange(byte[] start, byte @Nullable [] end) {
    /**
     * A longer bound of a range is cut here, and means the same: no key has more than 480 bytes, so none can tell two
     * bounds apart that agree in their first 481.
     */
    public static final int BOUND_BYTES_MAX = Key.BYTES_MAX + 1;

    /** Every key that begins with {@code prefix}; all keys when it is empty. */
    public static KeyRange ofPrefix(byte[] prefix) {
        for (int last = prefix.length - 1; last >= 0; last--) {
            if (prefix[last] != (byte) 0xff) {
                byte[] end = Arrays.copyOf(prefix, last + 1);
                end[last]++;
                return new KeyRange(prefix, end);
            }
        }
        return new KeyRange(prefix, null); // Nothing but 0xff: no key sorts after all of them.
    }

    /** One key alone. */
    public static KeyRange of(Key key) {
        return new KeyRange(key.shared(), Arrays.copyOf(key.shared(), key.length() + 1));
    }

    /** Returns the key if this range is {@link #of} one key, and otherwise null. */
    public @Nullable Key singleKey() {
        boolean isSingle = end != null
                && start.length > 0
                && start.length <= Key.BYTES_MAX
                && end.length == start.length + 1
                && end[start.length] == 0
                && Arrays.equals(start, 0, start.length, end, 0, start.length);
        return isSingle ? Key.owning(start) : null;
    }

    public boolean contains(Key key) {
        return contains(key.shared(), 0, key.length());
    }

    /** Whether the key between {@code from} and {@code to} of {@code source} is here. */
    public boolean contains(byte[] source, int from, int to) {
        return Arrays.compareUnsigned(start, 0, start.length, source, from, to) <= 0
                && (end == null || Arrays.compareUnsigned(source, from, to, end, 0, end.length) < 0);
    }

    /** Whether all keys of {@code other} are here. */
    public boolean contains(KeyRange other) {
        return Arrays.compareUnsigned(start, other.start) <= 0
                && (end == null || (other.end != null && Arrays.compareUnsigned(other.end, end) <= 0));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof KeyRange range && Arrays.equals(start, range.start) && Arrays.equals(end, range.end);
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(start) + Arrays.hashCode(end);
    }
}
