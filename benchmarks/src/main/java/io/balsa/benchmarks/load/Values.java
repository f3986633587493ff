package io.balsa.benchmarks.load;

import java.nio.charset.StandardCharsets;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Generates values of a fixed length. They are printable, so that no system pays for an encoding that others avoid;
 * random, so that they compress poorly; and different from each other. Thread-safe.
 */
public final class Values {
    private static final String ALPHABET = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
    private static final int FRESH = 8;
    private static final long SEED = 20_261_125;

    private final byte[] base;
    private volatile byte[] beginning = {};

    public Values(int lengthBytes) {
        base = new byte[lengthBytes];
        Random random = new Random(SEED);
        for (int i = 0; i < base.length; i++) {
            base[i] = (byte) ALPHABET.charAt(random.nextInt(ALPHABET.length()));
        }
    }

    public int lengthBytes() {
        return base.length;
    }

    /** Sets an ASCII prefix for all later values, to distinguish them from earlier ones. It must fit in a value. */
    public void beginWith(String text) {
        if (text.length() > base.length) {
            throw new IllegalArgumentException("values of " + base.length + " bytes cannot begin with " + text);
        }
        beginning = text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns a value in a new array. */
    public byte[] next() {
        byte[] value = base.clone();
        byte[] begin = beginning;
        System.arraycopy(begin, 0, value, 0, begin.length);
        long bits = ThreadLocalRandom.current().nextLong();
        for (int i = begin.length; i < Math.min(begin.length + FRESH, base.length); i++) {
            value[i] = (byte) ALPHABET.charAt((int) (bits & 63));
            bits >>>= 6;
        }
        return value;
    }
}
