package io.balsa.storage.state;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.SplittableRandom;

/** Hashes keys with a random seed, so that clients cannot choose keys that collide. Thread-safe. */
final class KeyHash {
    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final long seed = new SplittableRandom().nextLong() | 1;

    /** Returns the hash of a key's first {@code length} bytes. */
    long of(byte[] key, int length) {
        long hash = seed ^ length;
        int at = 0;
        for (; at <= length - Long.BYTES; at += Long.BYTES) {
            hash = mixed(hash ^ (long) WORDS.get(key, at));
        }
        long rest = 0;
        for (; at < length; at++) {
            rest = rest << 8 | (key[at] & 0xff);
        }
        return mixed(hash ^ rest);
    }

    private long mixed(long word) {
        long other = seed ^ 0x9e3779b97f4a7c15L; // 2^64 divided by the golden ratio.
        return Math.multiplyHigh(word, other) ^ (word * other) ^ (word >>> 32);
    }
}
