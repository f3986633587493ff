package io.balsa.benchmarks.load;

import java.io.IOException;

/** Runs one load, including its warm-up. Each instance is used once. */
public interface LoadGenerator {
    /** Runs the load and waits for the result. Throws {@link IOException} if an external generator fails. */
    LoadResult run(Window window) throws IOException, InterruptedException;
}
