package io.balsa.benchmarks.load;

import io.balsa.cli.load.Completion;
import java.io.IOException;

/**
 * Runs operations using one system's protocol. Each numbered client has at most one operation in flight: starting
 * another abandons the earlier one, whose completion is then ignored. Callable from any thread.
 */
public interface Driver extends AutoCloseable {
    /** Returns whether the system supports this operation. Unsupported workloads are skipped and noted. */
    boolean supports(Kind kind);

    /** Creates whatever a supported load needs besides the preloaded keys, and waits for it. */
    default void prepare(Load load) throws IOException, InterruptedException {}

    /**
     * Starts an operation and returns without waiting for it.
     *
     * @param client from 0 up to the number of clients that the driver was opened for
     * @param key the number of a key, see {@link Keys}
     */
    void start(int client, Kind kind, long key, Completion completion);

    /** Like {@link #start}, but may block, so that it can use a library's blocking calls where they behave differently. */
    default void call(int client, Kind kind, long key, Completion completion) {
        start(client, kind, key, completion);
    }

    @Override
    void close();
}
