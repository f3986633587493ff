package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.fleet.HttpConnection.Reply;
import java.util.function.Consumer;

/** One request and its response. */
interface Exchange {
    void send(String request, Consumer<Reply> then);

    /** Returns whether its connection is established. */
    boolean isOpen();

    /** Abandons the request. */
    void close();
}
