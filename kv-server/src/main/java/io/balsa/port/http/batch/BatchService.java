package io.balsa.port.http.batch;

import static io.balsa.port.http.support.CommonParameters.CONSISTENCY;
import static io.balsa.port.http.support.CommonParameters.TIMEOUT;

import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.kv.QueryResult;
import io.balsa.node.Consistency;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.WriteResult;
import io.balsa.port.http.lease.RenewalBatcher;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Limits;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.RequestHead;
import io.balsa.port.http.server.Route;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.KeyJson;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.Problems;
import io.balsa.port.http.support.Responses;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.port.http.support.Write;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * {@code /v1/batch}: executes independent operations in one request and returns a result for each. A well-formed batch
 * gets status 200, or a redirect if it has writes and another server is the leader.
 */
public final class BatchService implements Service {
    public static final int OPERATIONS_MAX = 1_024;
    public static final int BYTES_MAX = Limits.REQUEST_BYTES_MAX;
    /** The limit on the keys and values that one batch returns. Reads beyond it fail and must be retried. */
    public static final int RESPONSE_BYTES_MAX = 2 << 20;

    private static final int RETRY_AFTER_SECONDS = 1;

    private final NodeGateway gateway;
    private final RenewalBatcher renewals;
    private final Responses responses;
    private final Consumer<Batch> responder = this::ended;

    public BatchService(NodeGateway gateway, RenewalBatcher renewals) {
        this.gateway = gateway;
        this.renewals = renewals;
        this.responses = gateway.responses;
    }

    @Override
    public void register(Routes routes) {
        routes.post("/v1/batch", this::begin)
                .requires(RoutePermission.WRITE)
                .parameters(CONSISTENCY, TIMEOUT, Route.FORWARD)
                .takesBody();
    }

    private void begin(Exchange exchange) {
        RequestHead head = exchange.head();
        if (head.idempotencyKey() != null) {
            throw new Refused(Problem.badRequest(
                    "a batch does not accept the Idempotency-Key header; set idempotencyKey on each operation"));
        }
        // Only the body shows whether a batch consists of renewals. If it does not, start() applies the lower limit.
        exchange.setMayRenew(true);
        exchange.readBody(BYTES_MAX, "the batch", body -> start(exchange, body));
    }

    private void start(Exchange exchange, ByteBuffer body) {
        Arrival arrival = new Arrival(exchange.startNanos(), exchange.mayBeDeserted());
        List<BatchOperation> operations =
                BinaryBatchReader.accepts(exchange.head().contentType())
                        ? BinaryBatchReader.read(arrival, body)
                        : BatchReader.read(arrival, body);
        boolean onlyRenews = operations.stream().allMatch(BatchOperation::isRenewal);
        exchange.setMayRenew(onlyRenews);
        exchange.admitMoreRequests(Math.max(0, operations.size() - 1));
        Node node = gateway.node(exchange);
        if (onlyRenews) {
            node = renewals.batching(node, responses.callers.credential(exchange));
        }
        if (operations.stream().noneMatch(BatchOperation::isWrite)) {
            exchange.response().markReadOnly();
        }
        Batch batch = new Batch(gateway, exchange, node, operations, responder);
        exchange.delegate();
        batch.start();
    }

    /** Sends the response, after every operation has its result. */
    private void ended(Batch batch) {
        Exchange exchange = batch.exchange();
        WriteResult.NotApplied notLeader = batch.notLeaderRejection();
        if (notLeader != null && responses.url(notLeader.leader()) != null) {
            responses.refused(exchange, notLeader.reason(), notLeader.leader(), notLeader.term());
            return;
        }
        JsonBuffer json = exchange.response().json();
        json.beginObject();
        json.beginArray("results");
        long revision = -1;
        Consistency consistency = null;
        for (BatchOperation operation : batch.operations()) {
            json.beginObject();
            revision = Math.max(revision, result(exchange, json, operation));
            json.endObject();
            if (operation.readResult instanceof ReadResult.Served served && consistency != Consistency.LEASE) {
                consistency = served.consistency(); // Report LEASE if any read used the leader's lease.
            }
        }
        json.endArray();
        json.endObject();
        NodeStatus status = responses.node.status();
        responses.raftHeaders(exchange, status.leader(), status.term());
        if (revision >= 0) {
            responses.revisionHeader(exchange, revision);
            responses.writeSinceHeader(exchange, batch.writtenIndex());
        }
        if (consistency != null) {
            responses.consistencyHeader(exchange, consistency);
        }
        exchange.response().send(200, json);
    }

    /** Writes one operation's result as JSON. Returns the store revision of that result, or -1 if it has none. */
    private long result(Exchange exchange, JsonBuffer json, BatchOperation operation) {
        if (operation.problem != null) {
            problem(json, operation.problem);
        } else if (operation.writeResult != null) {
            switch (operation.writeResult) {
                case WriteResult.Applied applied -> {
                    outcome(exchange, json, Objects.requireNonNull(operation.write), applied.outcome());
                    return applied.outcome().revision();
                }
                case WriteResult.NotApplied refused -> refused(exchange, json, refused.reason(), refused.leader());
                case WriteResult.Unknown unknown ->
                    problem(json, Problems.of(unknown.reason(), unknown.leader(), operation.isRepeatable()));
            }
        } else if (operation.readResult != null) {
            switch (operation.readResult) {
                case ReadResult.Served served
                when served.result() instanceof QueryResult.Denied denied ->
                    problem(
                            json,
                            responses.deniedInPart(
                                    exchange, "get " + operation.key, denied.authenticated(), RoutePermission.READ));
                case ReadResult.Served served -> {
                    found(json, operation, ((QueryResult.One) served.result()).keyValue());
                    return served.result().revision();
                }
                case ReadResult.Refused refused -> refused(exchange, json, refused.reason(), refused.leader());
            }
        }
        return -1;
    }

    private void outcome(Exchange exchange, JsonBuffer json, Write write, Outcome outcome) {
        Problem problem = outcome instanceof Outcome.Denied denied
                ? responses.deniedInPart(exchange, write.target(), denied.authenticated(), write.permission())
                : write.problem(outcome);
        if (problem != null) {
            problem(json, problem);
        } else {
            json.field("status", write.status(outcome));
            write.fields(json, outcome);
        }
    }

    private static void found(JsonBuffer json, BatchOperation operation, @Nullable KeyValue found) {
        if (found == null) {
            problem(json, Problems.keyNotFound(Objects.requireNonNull(operation.key)));
        } else if (!operation.condition.holds(found.modRevision())) {
            problem(json, Problems.preconditionFailed(found.modRevision()));
        } else if (operation.ifNoneMatch != null && operation.ifNoneMatch.holds(found.modRevision())) {
            json.field("status", 304);
        } else {
            json.field("status", 200);
            KeyJson.fields(json, found, true);
        }
    }

    private void refused(Exchange exchange, JsonBuffer json, Refusal reason, @Nullable NodeId leader) {
        Problem problem = responses.problem(reason, leader);
        problem(json, problem);
        String location = responses.location(exchange, problem, leader);
        if (location != null) {
            json.field("location", location);
        }
    }

    /** Writes an error, with a field in place of the {@code Retry-After} header. */
    private static void problem(JsonBuffer json, Problem problem) {
        problem.fieldsTo(json);
        if (problem.code().retryAfter()) {
            json.field("retryAfter", RETRY_AFTER_SECONDS);
        }
    }
}
