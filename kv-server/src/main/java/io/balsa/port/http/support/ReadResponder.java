package io.balsa.port.http.support;

import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.node.Consistency;
import io.balsa.node.ReadResult;
import io.balsa.node.ResultSizes;
import io.balsa.port.http.server.Exchange;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Receives the result of a query on the Raft thread and sends the response on the request's event loop. */
public final class ReadResponder implements Consumer<ReadResult>, Runnable {
    /** Sends the response for a query result. A {@link Query.At} and its result are unwrapped first. */
    @FunctionalInterface
    public interface Sink {
        void found(Exchange exchange, Query query, QueryResult result);
    }

    private final NodeGateway gateway;
    private final Exchange exchange;
    private final Query query;
    private final Sink sink;
    private @Nullable ReadResult result;

    ReadResponder(NodeGateway gateway, Exchange exchange, Query query, Sink sink) {
        this.gateway = gateway;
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
        Responses responses = gateway.responses;
        if (reply instanceof ReadResult.Refused refused) {
            responses.refused(exchange, refused.reason(), refused.leader(), refused.term());
            return;
        }
        ReadResult.Served served = (ReadResult.Served) reply;
        if (served.result() instanceof QueryResult.Denied denied) {
            responses.denied(exchange, denied.authenticated());
        } else if (mayBeLagging(served)) {
            gateway.read(exchange, query, Consistency.LINEARIZABLE, sink);
        } else {
            responses.raftHeaders(exchange, served.leader(), served.term());
            responses.revisionHeader(exchange, served.result().revision());
            responses.consistencyHeader(exchange, served.consistency());
            respond(served.result());
        }
    }

    /** Returns whether a stale read asked for a revision that this server lacks, but others may have. */
    private static boolean mayBeLagging(ReadResult.Served served) {
        return served.consistency() == Consistency.STALE
                && served.result() instanceof QueryResult.NoHistory missing
                && missing.reason() == QueryResult.NoHistory.Reason.FUTURE;
    }

    private void respond(QueryResult found) {
        if (found instanceof QueryResult.NoHistory missing) {
            exchange.response().send(HistoryProblems.of(missing));
        } else if (found instanceof QueryResult.At past) {
            sink.found(exchange, ((Query.At) query).query(), past.result());
        } else {
            sink.found(exchange, query, found);
        }
    }
}
