package io.balsa.api.support;

import io.balsa.http.Exchange;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.node.ReadResult;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Receives the result of a query on the Raft thread and sends the response on the request's event loop. */
public final class ReadResponder implements Consumer<ReadResult>, Runnable {
    /** Answers with what was found. */
    @FunctionalInterface
    public interface Sink {
        void found(Exchange exchange, Query query, QueryResult result);
    }

    private final Responses responses;
    private final Exchange exchange;
    private final Query query;
    private final Sink sink;
    private @Nullable ReadResult result;

    ReadResponder(Responses responses, Exchange exchange, Query query, Sink sink) {
        this.responses = responses;
        this.exchange = exchange;
        this.query = query;
        this.sink = sink;
    }

    @Override
    public void accept(ReadResult reply) {
        result = reply;
        exchange.resume(this, reply instanceof ReadResult.Served served ? ResultSizes.of(served.result()) : 0);
    }

    @Override
    public void run() {
        ReadResult reply = Objects.requireNonNull(result);
        if (reply instanceof ReadResult.Served served && served.result() instanceof QueryResult.Denied denied) {
            responses.denied(exchange, denied.known());
        } else if (reply instanceof ReadResult.Served served) {
            responses.raftHeaders(exchange, served.leader(), served.term());
            responses.revisionHeader(exchange, served.result().revision());
            responses.consistencyHeader(exchange, served.consistency());
            sink.found(exchange, query, served.result());
        } else {
            ReadResult.Refused refused = (ReadResult.Refused) reply;
            responses.refused(exchange, refused.reason(), refused.leader(), refused.term());
        }
    }
}
