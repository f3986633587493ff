package io.balsa.benchmarks.elections;

/** An election algorithm that uses a store. The methods are those of {@link Elector}. */
interface Recipe {
    void start();

    boolean leads();

    int leader();

    long fence();
}
