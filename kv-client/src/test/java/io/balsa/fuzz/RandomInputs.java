package io.balsa.fuzz;

/** The seed and the input count of {@link Randomized} tests. The defaults give every machine the same inputs. */
public final class RandomInputs {
    private RandomInputs() {}

    /** Returns the value of {@code -Dbalsa.seed}, or 1. */
    public static long seed() {
        return Long.getLong("balsa.seed", 1);
    }

    /** Returns {@code thorough} with {@code -Dbalsa.thorough}, which the profiles "slow" and "full" set. */
    public static int count(int usual, int thorough) {
        return Boolean.getBoolean("balsa.thorough") ? thorough : usual;
    }
}
