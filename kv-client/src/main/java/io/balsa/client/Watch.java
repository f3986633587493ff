package io.balsa.client;

import java.util.concurrent.CompletableFuture;

/** A handle to a running watch, as returned by {@link BalsaClient#watch}. Instances are thread-safe. */
public interface Watch extends AutoCloseable {
    /**
     * Returns a future that completes if the watch stops by itself, with the error that {@link WatchListener#refused}
     * gets. Closing the watch or the client does not complete it.
     *
     * @return the future, whose callbacks run on the listener's thread
     */
    default CompletableFuture<NotAppliedException> failed() {
        return new CompletableFuture<>();
    }

    /** Stops the watch. No further listener calls start, but this method does not wait for a running call. */
    @Override
    void close();
}
