package io.balsa.benchmarks.store;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** One client of a system, with the election recipe that the system's client library provides. */
public interface Session extends AutoCloseable {
    /** The timeout of a call, which is the longest that Balsa accepts. */
    long TIMEOUT_SECONDS = 60;

    /** Joins an election. The future completes on becoming the leader. */
    CompletableFuture<?> campaign(String election);

    /** Creates a lease, and returns an action that renews it once and waits for the response. */
    Callable<?> renewal() throws Exception;

    /** Deletes the keys that a driver has written in one request, and returns their number. */
    long deleteKeys() throws Exception;

    @Override
    void close();
}
