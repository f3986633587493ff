package io.balsa.benchmarks.store;

import io.balsa.benchmarks.cluster.Address;

/** A client that connects to one server only. */
public interface PinnedClient extends AutoCloseable {
    /** What one client hands over to another. */
    enum Resource {
        LOCK,
        /** A semaphore with one permit. */
        SEMAPHORE
    }

    /** Creates the clients of one system. */
    interface Factory {
        PinnedClient connect(Address server) throws Exception;
    }

    void put(String key) throws Exception;

    /** Starts a watch to which the server sends its own copy of each event. It ends when the client is closed. */
    void watch(String key, Runnable onEvent) throws Exception;

    default boolean supports(Resource resource) {
        return true;
    }

    /** Waits for the resource. The calling thread releases it by closing the result. */
    AutoCloseable acquire(Resource resource) throws Exception;

    @Override
    void close();
}
