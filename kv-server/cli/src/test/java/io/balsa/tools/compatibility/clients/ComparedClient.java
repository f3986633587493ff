package io.balsa.tools.compatibility.clients;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The Java client of any build. This is the only type that the comparison shares with that build's class loader. */
public interface ComparedClient extends AutoCloseable {
    CompletableFuture<?> put(String key, byte[] value, Duration deadline);

    CompletableFuture<?> increment(String key, Duration deadline);

    /** Reads a key, and fails if it is absent. */
    CompletableFuture<?> get(String key, Duration deadline);

    /** Returns whether the failure of a call claims that it had no effect. */
    boolean isNotApplied(Throwable failure);

    @Override
    void close();
}
