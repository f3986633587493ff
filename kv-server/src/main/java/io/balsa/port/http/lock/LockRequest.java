package io.balsa.port.http.lock;

import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.kv.QueryResult;
import io.balsa.port.http.lease.LeaseResponder;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.JsonBody;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Parameters;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.support.LeaseParameters;
import io.balsa.port.http.support.NodeGateway;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * One request to acquire a lock. If the lock is held, the client can wait in this request, or get a queue entry that it
 * keeps alive and waits on later. Owned by the event loop of its exchange.
 */
final class LockRequest {
    static final Parameter WAIT = new Parameter("wait");
    /** Requests an immediate response, with a queue entry if the lock is held. */
    static final Parameter QUEUE = new Parameter("queue");

    private final NodeGateway gateway;
    private final Exchange exchange;
    private final Key name;
    private final boolean queues;
    private final long waitMillis;

    private LockRequest(NodeGateway gateway, Exchange exchange, Key name) {
        Parameters parameters = exchange.parameters();
        this.gateway = gateway;
        this.exchange = exchange;
        this.name = name;
        this.queues = parameters.flag(QUEUE);
        if (queues && parameters.has(WAIT)) {
            throw new Refused(
                    Problem.badRequest("the parameter 'queue' cannot be combined with 'wait'; join the queue first, "
                            + "then wait with a GET request and the parameter 'place'"));
        }
        this.waitMillis =
                queues ? LeaseCommand.QUEUE_ONLY_WAIT_MILLIS : parameters.millis(WAIT, 0, LeaseCommand.WAIT_MILLIS_MAX);
    }

    /** Parses {@code body} and requests the lock. Throws {@link Refused} if the request is invalid. */
    static void start(NodeGateway gateway, Exchange exchange, Key name, ByteBuffer body) {
        JsonBody members = JsonBody.read(
                body, "a JSON object such as {\"ttl\":\"15s\",\"value\":\"10.0.0.7:80\"}", "ttl", "value");
        long ttlMillis = LeaseParameters.ttlMillis(members.requiredText("ttl"));
        ByteBuffer value = ByteBuffer.wrap(value(members.text("value"))).asReadOnlyBuffer();
        if (exchange.mayBeDeserted()) { // The lock would be held for nobody until it expires.
            throw new Refused(Problem.badRequest("a lock request must keep its connection open in both directions"));
        }
        LockRequest request = new LockRequest(gateway, exchange, name);
        gateway.write(
                new LeaseCommand.Acquire(name, ttlMillis, request.waitMillis, value),
                new LeaseResponder(gateway, exchange, false, request::onApplied));
    }

    private static byte[] value(@Nullable String text) {
        byte[] bytes = text == null ? new byte[0] : text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > LeaseCommand.HOLDER_BYTES_MAX) {
            throw new Refused(Problem.tooLarge("the lock value", LeaseCommand.HOLDER_BYTES_MAX, bytes.length));
        }
        return bytes;
    }

    private void onApplied(Outcome outcome) {
        boolean hasIdempotencyKey = exchange.head().idempotencyKey() != null;
        if (outcome instanceof Outcome.Waiting waiting && queues) {
            sendResponse(202, "lease", waiting.lease(), waiting.ttlMillis());
        } else if (outcome instanceof Outcome.Waiting waiting) {
            await(waiting.lease(), hasIdempotencyKey);
        } else {
            Outcome.Granted granted = (Outcome.Granted) outcome;
            sendResponse(201, "fence", granted.lease(), granted.ttlMillis());
        }
    }

    private void await(long lease, boolean hasIdempotencyKey) {
        LockWaiter.EntryLifetime queueEntry =
                hasIdempotencyKey ? LockWaiter.EntryLifetime.IDEMPOTENCY_KEY : LockWaiter.EntryLifetime.REQUEST;
        new LockWaiter(gateway, exchange, name, lease, queueEntry, this::acquired).start(waitMillis);
    }

    private void acquired(QueryResult.QueueEntry queueEntry) {
        Runnable respond = () -> sendResponse(201, "fence", queueEntry.lease(), queueEntry.ttlMillis());
        if (queueEntry.remainingMillis() < queueEntry.ttlMillis()) {
            // Part of the lease's TTL passed during the wait, which happens for a retried request. Renew the lease, so
            // that the client gets the full TTL.
            LeaseResponder.renew(gateway, exchange, queueEntry.lease(), respond);
        } else {
            respond.run();
        }
    }

    private void sendResponse(int status, String idField, long lease, long ttlMillis) {
        JsonBuffer json = exchange.response().json();
        json.beginObject();
        json.textField("name", name.toBytes());
        json.field(idField, lease);
        json.field("ttlMillis", ttlMillis);
        json.endObject();
        exchange.response().send(status, json);
    }
}
