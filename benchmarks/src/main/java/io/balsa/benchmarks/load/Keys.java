package io.balsa.benchmarks.load;

import java.nio.charset.StandardCharsets;

/** The keys of all workloads, such as {@code bench-000000000042}. Their fixed length lets requests be prebuilt. */
public final class Keys {
    public static final String PREFIX = "bench-";
    /** The exclusive upper bound of the numbered keys: the successor of {@link #PREFIX} in byte order. */
    public static final String END = "bench.";
    /** The key of {@link Kind#CAS}. It sorts after {@link #END}, so range reads never return it. */
    public static final String HOT = "hot-0000000000000";
    /** The node whose children are the keys in ZooKeeper. */
    public static final String ZOOKEEPER_PARENT = "/bench";

    public static final int DIGITS = 12;
    /** The number of keys that one {@link Kind#RANGE} reads. */
    public static final int PAGE = 100;

    private Keys() {}

    public static String text(long key) {
        byte[] bytes = new byte[PREFIX.length() + DIGITS];
        write(key, bytes, 0);
        return new String(bytes, StandardCharsets.US_ASCII);
    }

    /** Returns an adjacent key, which {@link Kind#TXN} uses as its second key. */
    public static long neighbour(long key) {
        return key == 0 ? 1 : key - 1;
    }

    /** Writes the key's {@code PREFIX.length() + DIGITS} bytes at {@code offset}. */
    @SuppressWarnings("deprecation") // This fast getBytes is correct for ASCII.
    public static void write(long key, byte[] into, int offset) {
        PREFIX.getBytes(0, PREFIX.length(), into, offset);
        digits(key, into, offset + PREFIX.length());
    }

    /** Writes only the key's digits. */
    public static void digits(long key, byte[] into, int offset) {
        long rest = key;
        for (int i = DIGITS - 1; i >= 0; i--) {
            into[offset + i] = (byte) ('0' + rest % 10);
            rest /= 10;
        }
    }
}
