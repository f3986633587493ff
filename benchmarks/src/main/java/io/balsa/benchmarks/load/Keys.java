package io.balsa.benchmarks.load;

import java.nio.charset.StandardCharsets;

/** The keys of all workloads, such as {@code bench-000000000042}. Their fixed length lets requests be prebuilt. */
public final class Keys {
    public static final String PREFIX = "bench-";
    /** The exclusive upper bound of the numbered keys: the successor of {@link #PREFIX} in byte order. */
    public static final String END = "bench.";

    public static final int DIGITS = 12;

    private Keys() {}

    public static String text(long key) {
        byte[] bytes = new byte[PREFIX.length() + DIGITS];
        write(key, bytes, 0);
        return new String(bytes, StandardCharsets.US_ASCII);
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
