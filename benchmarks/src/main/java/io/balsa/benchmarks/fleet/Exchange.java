package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.fleet.HttpConnection.Reply;
import java.util.function.Consumer;

/** One request and its response. */
interface Exchange {
    void send(String request, Consumer<Reply> then);

    /** Abandons the request, whose connection waits a while for the response. */
    void abandon();
}
