package io.balsa.client.internal.call;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.Operation;

/** Sends an operation to a server, alone or in a batch. Thread-safe. */
public interface Sender {
    /** An exchange with {@code endpoint} that has not begun. */
    HttpTransport.Exchange open(Endpoint endpoint, Operation<?> operation);

    /** Sends nothing more that has not left. */
    default void stop() {}
}
