package io.balsa.client.internal.batch;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.routing.Cluster;

/** Sends an operation to a server, alone or in a batch. Thread-safe. */
public interface Sender {
    /** Creates an exchange with {@code endpoint} without starting it. */
    HttpTransport.Exchange open(Endpoint endpoint, Operation<?> operation, Cluster cluster);

    /** Runs a task, which must not block, and lets the operations that it starts share a batch. */
    default void together(Runnable task) {
        task.run();
    }

    /** Stops sending queued operations. */
    default void stop() {}

    /** Returns a sender that gives each operation its own request. */
    static Sender unbatched(BatchingSender.Opener transport) {
        return (endpoint, operation, cluster) ->
                transport.open(endpoint, operation.request().get().expecting(cluster));
    }
}
