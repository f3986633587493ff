package io.balsa.benchmarks.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;

/**
 * One client of a system, with the usual way to perform each operation. Thread-safe.
 *
 * <p>Keys and names have the form {@code directory/name}. A method throws {@link UnsupportedOperationException} for an
 * operation that the system lacks.
 */
public interface Store extends KeyValues {
    /** The longest wait for a lock or a response. */
    Duration WAIT = Duration.ofSeconds(60);

    /** The usual TTL of a {@link Target}, which is the default of Balsa's client. */
    Duration TTL = Duration.ofSeconds(15);

    /** The TTL of what must not expire during a run. */
    Duration LONG_TTL = Duration.ofHours(1);

    /** The permits of every semaphore. */
    int PERMITS = 3;

    /** The kinds of locks. */
    enum Recipe {
        LOCK,
        /** A lock whose release waits for the servers' response. Only Balsa's ordinary release does not. */
        CONFIRMED_LOCK,
        SEMAPHORE,
        READ_LOCK,
        WRITE_LOCK
    }

    /** The kinds of puts. */
    enum Put {
        PLAIN,
        /** Requires that the client still holds a lock. */
        FENCED,
        /** Attaches the key to the client's lease or session. */
        LEASED,
        WITH_TTL
    }

    /**
     * A held lock or permit, which must be released on the thread that acquired it.
     *
     * @param token the fencing token, or {@link #NO_TOKEN}
     */
    record Grant(long token, AutoCloseable release) {
        public static final long NO_TOKEN = -1;
    }

    /** Returns an action that waits for the lock. It is for one thread. */
    Callable<Grant> lock(Recipe recipe, String name) throws Exception;

    /** Returns the number of locks, permits and waits in a directory. It includes at least those of this client. */
    long locksHeld(String directory) throws Exception;

    /** Creates a key, and the lease or lock that such puts need. */
    void create(String key, byte[] value, Put kind) throws Exception;

    /** Overwrites a key that {@link #create} has created for this kind. */
    CompletableFuture<?> put(String key, byte[] value, Put kind);

    /** Writes both keys if the first has been overwritten this often, and returns whether it has. */
    CompletableFuture<Boolean> transact(String first, long overwrites, String second, byte[] value);

    /** Returns how often a key has been written since its creation. */
    long overwrites(String key) throws Exception;

    /** Adds a key at the end of a queue. */
    CompletableFuture<?> append(String directory, byte[] value);

    /** Adds 1 to a decimal value, in a loop of reads and conditional writes. */
    void incrementByCas(String key) throws Exception;

    /** Adds 1 to a decimal value, in the system's fastest way. */
    default void increment(String key) throws Exception {
        incrementByCas(key);
    }

    void grantAndRevokeLease() throws Exception;

    /** Creates the keys in one transaction. */
    CompletableFuture<?> createAll(List<String> keys, byte[] value);

    /** Returns the number of keys in a directory. */
    long count(String directory) throws Exception;

    /** Reads all keys of a directory with the library's defaults, and returns the total length of their values. */
    long list(String directory) throws Exception;

    /** Does the same as {@link #list}, with pages of at least 1,000 keys. */
    default long listInLargePages(String directory) throws Exception {
        return list(directory);
    }

    /** Starts a watch, which passes the number of created keys to {@code events}, and waits until it is active. */
    AutoCloseable watch(String directory, IntConsumer events) throws Exception;

    /** Loads a cache of a directory, closes it, and returns the number of its keys. */
    long loadCache(String directory) throws Exception;

    /** Deletes the keys of a directory, which {@link #key} has numbered from 0, and returns their number. */
    long deleteAll(String directory, int keys) throws Exception;

    /** Returns a key whose name is a number of six digits. */
    static String key(String directory, int number) {
        return directory + "/" + Integer.toString(1_000_000 + number).substring(1);
    }

    static <T> T await(Future<T> call) throws Exception {
        return call.get(WAIT.toSeconds(), TimeUnit.SECONDS);
    }
}
