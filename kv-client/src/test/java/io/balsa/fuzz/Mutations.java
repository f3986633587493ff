package io.balsa.fuzz;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Generates fuzz inputs by applying a few random mutations to valid examples. The seed determines the sequence. */
final class Mutations {
    private static final int CHANGES_MAX = 5;
    private static final int PIECE_BYTES_MAX = 32;
    private static final int INPUT_BYTES_MAX = 1 << 16;

    /** Values that often expose errors in handling lengths, signs and character encodings. */
    private static final long[] BOUNDARY_VALUES = {
        0,
        1,
        -1,
        2,
        127,
        128,
        255,
        256,
        511,
        512,
        0x7fff,
        0x8000,
        0xffff,
        Integer.MAX_VALUE,
        Integer.MIN_VALUE,
        Long.MAX_VALUE,
        Long.MIN_VALUE
    };

    private final List<byte[]> examples;
    private final Random random;

    Mutations(List<byte[]> examples, long seed) {
        this.examples = new ArrayList<>(examples);
        this.examples.add(new byte[0]);
        this.random = new Random(seed);
    }

    byte[] next() {
        byte[] input = example().clone();
        for (int left = 1 + random.nextInt(CHANGES_MAX); left > 0; left--) {
            input = mutate(input);
        }
        return input.length > INPUT_BYTES_MAX ? Arrays.copyOf(input, INPUT_BYTES_MAX) : input;
    }

    private byte[] example() {
        return examples.get(random.nextInt(examples.size()));
    }

    private byte[] mutate(byte[] input) {
        int at = random.nextInt(input.length + 1);
        int to = Math.min(input.length, at + random.nextInt(PIECE_BYTES_MAX));
        byte[] piece = Arrays.copyOfRange(input, at, to);
        return switch (random.nextInt(8)) {
            case 0 -> replaced(input, at, at + 1, new byte[] {(byte) random.nextInt()});
            case 1 ->
                replaced(input, at, at + 1, new byte[] {
                    (byte) (at < input.length ? input[at] ^ (1 << random.nextInt(8)) : 0)
                });
            case 2 -> withBoundaryValue(input, at);
            case 3 -> replaced(input, at, to, new byte[0]);
            case 4 -> replaced(input, at, at, piece);
            case 5 -> replaced(input, random.nextInt(input.length + 1), 0, piece);
            case 6 -> Arrays.copyOf(input, at);
            default -> spliced(input, at);
        };
    }

    /** Overwrites one to eight bytes with a boundary value, in either byte order. */
    private byte[] withBoundaryValue(byte[] input, int at) {
        long number = BOUNDARY_VALUES[random.nextInt(BOUNDARY_VALUES.length)];
        byte[] bytes = new byte[1 << random.nextInt(4)];
        boolean bigEndian = random.nextBoolean();
        for (int i = 0; i < bytes.length; i++) {
            bytes[bigEndian ? bytes.length - 1 - i : i] = (byte) (number >>> (8 * i));
        }
        return replaced(input, at, at + bytes.length, bytes);
    }

    /** Replaces the end of the input with the end of a random example. */
    private byte[] spliced(byte[] input, int at) {
        byte[] other = example();
        int from = random.nextInt(other.length + 1);
        return replaced(input, at, input.length, Arrays.copyOfRange(other, from, other.length));
    }

    /** Replaces the bytes from {@code from} to {@code to} with {@code piece}, or inserts it if {@code to <= from}. */
    private static byte[] replaced(byte[] input, int from, int to, byte[] piece) {
        int rest = Math.min(input.length, Math.max(from, to));
        byte[] replaced = Arrays.copyOf(input, from + piece.length + input.length - rest);
        System.arraycopy(piece, 0, replaced, from, piece.length);
        System.arraycopy(input, rest, replaced, from + piece.length, input.length - rest);
        return replaced;
    }
}
