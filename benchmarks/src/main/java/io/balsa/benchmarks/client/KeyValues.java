package io.balsa.benchmarks.client;

import java.util.concurrent.CompletableFuture;

/** The puts and gets of one client. Thread-safe. */
public interface KeyValues extends AutoCloseable {
    /** Creates the parent of keys, in a system that needs one. */
    default void createDirectory(String directory) throws Exception {}

    /** Writes a key, whether or not it exists, and returns the revision of the write. */
    CompletableFuture<Long> put(String key, byte[] value);

    /** Writes a key, with the library's blocking call if that behaves differently. */
    default void putAndWait(String key, byte[] value) throws Exception {
        Store.await(put(key, value));
    }

    /** Reads a value linearizably. It is empty if the key does not exist. */
    CompletableFuture<byte[]> get(String key);

    /** Releases what the client holds, and closes it. */
    @Override
    void close();
}
