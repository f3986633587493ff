package io.balsa.tools.compatibility.outages;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/** An application with one Java client of any build. This is the only type that is shared with that build's class loader. */
public interface Application extends AutoCloseable {
    /**
     * Opens a cache of {@code config/}, registers a key under {@code services/}, and joins the election {@code leader}, each
     * after the prefix.
     *
     * @param onTerm receives the fencing token of each term as leader, and the {@code isAlive} of its lease
     */
    void becomeInstance(String prefix, String name, BiConsumer<Long, BooleanSupplier> onTerm);

    /** Returns whether the instance's registration is confirmed, and its cache contains the key. */
    boolean isConfirmed(String key);

    /** Calls {@code acquire} or {@code tryAcquire}, and releases the lock. Returns false if the call throws. */
    boolean attempt(String lock, Duration ttl, boolean waits);

    /** Waits for a lock and keeps it. The result is the {@code isAlive} of its lease. */
    CompletableFuture<BooleanSupplier> acquire(String lock, Duration ttl);

    void put(String key);

    /** Returns the addresses to which the client has connected. */
    Set<String> contacted();

    @Override
    void close();
}
