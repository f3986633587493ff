package io.balsa.port.http.support;

import io.balsa.kv.Command;
import io.balsa.kv.Credential;
import io.balsa.kv.Outcome;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.HistoryCost;
import io.balsa.node.Consistency;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.WriteRequest;
import io.balsa.node.WriteResult;
import io.balsa.port.admission.auth.AuthenticatedNode;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Route;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Submits the commands and queries of requests to the node, under the caller's identity. Owned by one event loop. */
public final class NodeGateway {
    public final Responses responses;

    private final Node node;
    private final Node anonymous;
    private final Supplier<Node> forwarding;

    public NodeGateway(Node node, Supplier<Node> forwarding, Responses responses) {
        this.node = node;
        this.anonymous = new AuthenticatedNode(node, Credential.ANONYMOUS);
        this.forwarding = forwarding;
        this.responses = responses;
    }

    /** Submits a command. {@code respond} receives its outcome on the event loop, unless an error response was sent. */
    public void write(Exchange exchange, Command command, Consumer<Outcome> respond) {
        write(command, WriteResponder.of(responses, exchange, respond));
    }

    public void write(Exchange exchange, Command command, Write write) {
        write(command, new SingleWrite(this, exchange, write));
    }

    public void write(Command command, WriteResponder responder) {
        write(node(responder.exchange), command, responder);
    }

    /** Submits a command to {@code target}, with the request's fencing token, idempotency key, write ID and timeout. */
    public void write(Node target, Command command, WriteResponder responder) {
        Exchange exchange = responder.exchange;
        long timeoutMillis = CommonParameters.timeoutMillis(exchange.parameters());
        String id = exchange.head().idempotencyKey();
        Command fenced = FencingTokens.guard(exchange, command);
        Command keyed = id == null ? fenced : new Command.Idempotent(IdempotencyKeys.parse(id), fenced);
        ByteBuffer encoded = CommandCodec.encode(WriteIds.attach(WriteIds.of(exchange.parameters()), keyed));
        long since = id == null ? WriteRequest.NO_SINCE : exchange.head().idempotencySince();
        WriteRequest request = new WriteRequest(encoded, since, timeoutMillis);
        exchange.delegate();
        if (mayDiscardHistory(command)) {
            Consumer<Problem> reject = problem -> {
                responses.raftHeaders(
                        exchange, node.status().leader(), node.status().term());
                exchange.response().send(problem);
            };
            writeUnlessItDiscardsHistory(exchange, command, request, responder, reject);
        } else {
            target.write(request, responder);
        }
    }

    /** Returns whether a command must be submitted with {@link #writeUnlessItDiscardsHistory}. */
    public boolean mayDiscardHistory(Command command) {
        return HistoryCost.mayExceedLimit(command)
                && node.status().state().history().enabled();
    }

    /**
     * Rejects a command whose previous values history would discard. The state machine cannot, because old logs must replay
     * to the same state. The check therefore misses what is written between it and the command.
     *
     * @param reply receives the result of the write, or that of a check that has failed, on any thread
     * @param reject receives the rejection instead, on the event loop
     */
    public void writeUnlessItDiscardsHistory(
            Exchange exchange,
            Command command,
            WriteRequest request,
            Consumer<WriteResult> reply,
            Consumer<Problem> reject) {
        // The leader has applied the writes that it has acknowledged, so it needs no further round trip.
        Consistency consistency = node.status().isLeader() ? Consistency.STALE : Consistency.LINEARIZABLE;
        Node target = node(exchange);
        target.read(new Query.DiscardsHistory(command), consistency, request.timeoutMillis(), exchange.then(result -> {
            switch (result) {
                case ReadResult.Refused refused ->
                    reply.accept(new WriteResult.NotApplied(refused.reason(), refused.leader(), refused.term()));
                case ReadResult.Served served
                when served.result() instanceof QueryResult.Denied denied ->
                    reply.accept(new WriteResult.Applied(
                            new Outcome.Denied(denied.revision(), denied.authenticated()), 0, served.term()));
                case ReadResult.Served served
                when served.result() instanceof QueryResult.DiscardsHistory check && check.discards() ->
                    reject.accept(Problems.discardsHistory(check.limit()));
                case ReadResult.Served _ -> target.write(request, reply);
            }
        }));
    }

    /** Submits a query with the request's consistency and timeout. {@code sink} receives its result, unless an error response was sent. */
    public void read(Exchange exchange, Query query, ReadResponder.Sink sink) {
        exchange.admit();
        read(exchange, query, CommonParameters.consistency(exchange.parameters()), sink);
    }

    void read(Exchange exchange, Query query, Consistency consistency, ReadResponder.Sink sink) {
        long timeoutMillis = CommonParameters.timeoutMillis(exchange.parameters());
        exchange.delegate();
        node(exchange).read(query, consistency, timeoutMillis, new ReadResponder(this, exchange, query, sink));
    }

    /** Reads as the caller before another step. If the read is rejected or denied, sends that error instead of calling {@code next}. */
    public void readFirst(Exchange exchange, Query query, Consistency consistency, Consumer<ReadResult.Served> next) {
        long timeoutMillis = CommonParameters.timeoutMillis(exchange.parameters());
        node(exchange).read(query, consistency, timeoutMillis, exchange.then(result -> {
            if (result instanceof ReadResult.Refused refused) {
                responses.refused(exchange, refused.reason(), refused.leader(), refused.term());
            } else if (((ReadResult.Served) result).result() instanceof QueryResult.Denied denied) {
                responses.denied(exchange, denied.authenticated());
            } else {
                next.accept((ReadResult.Served) result);
            }
        }));
    }

    /** Returns the node with the caller's permissions. It forwards to the leader if the request asks for that. */
    public Node node(Exchange exchange) {
        Credential caller = responses.callers.credential(exchange);
        if (exchange.wantsForwarding()) {
            return new AuthenticatedNode(forwarding.get(), caller);
        }
        return caller.equals(Credential.ANONYMOUS) ? anonymous : new AuthenticatedNode(node, caller);
    }

    /** Returns the forwarding node with the server's own permissions, for cleaning up after a request. */
    public Node nodeAsServer() {
        return new AuthenticatedNode(forwarding.get(), Credential.SERVER);
    }

    /** Redirects the client if another server is the leader, and returns whether it did. */
    public boolean redirects(Exchange exchange) {
        NodeStatus status = node.status();
        if (status.isLeader() || responses.url(status.leader()) == null || exchange.wantsForwarding()) {
            return false;
        }
        responses.refused(exchange, Refusal.NOT_LEADER, status.leader(), status.term());
        return true;
    }

    /** Declares a route as a change that only operators may make, which is audited, and which the leader serves. */
    public Route operatorChange(Route route) {
        return route.requires(RoutePermission.OPERATE)
                .parameters(CommonParameters.TIMEOUT)
                .audited()
                .redirectsEarly(this::redirects);
    }
}
