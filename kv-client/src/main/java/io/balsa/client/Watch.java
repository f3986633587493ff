package io.balsa.client;

/** A handle to a running watch, as returned by {@link BalsaClient#watch}. Instances are thread-safe. */
public interface Watch extends AutoCloseable {
    /** Stops the watch. No further listener calls start, but this method does not wait for a running call. */
    @Override
    void close();
}
