package io.balsa.port.http.lock;

import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.kv.QueryResult;
import io.balsa.node.WriteResult;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.JsonBody;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Parameters;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.SingleWrite;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * One request to acquire a lock. If the lock is held, the client can wait in this request, or get a queue entry that it
 * keeps alive and waits on later. Owned by the event loop of its exchange.
 */
final class LockRequest extends SingleWrite {
    static final Parameter WAIT = new Parameter("wait");
    /** Requests an immediate response, with a queue entry if the lock is held. */
    static final Parameter QUEUE = new Parameter("queue");

    private final NodeGateway gateway;
    private final LeaseCommand.Acquire command;

    private LockRequest(NodeGateway gateway, Exchange exchange, Acquisition acquisition) {
        super(gateway, exchange, acquisition);
        this.gateway = gateway;
        this.command = acquisition.command();
    }

    /** Parses {@code body} and requests the lock. Throws {@link Refused} if the request is invalid. */
    static void start(NodeGateway gateway, Exchange exchange, Key name, ByteBuffer body) {
        JsonBody members = JsonBody.read(
                body, "a JSON object such as {\"ttl\":\"15s\",\"value\":\"10.0.0.7:80\"}", "ttl", "value");
        String ttl = members.requiredText("ttl");
        byte[] value = Objects.requireNonNullElse(members.text("value"), "").getBytes(StandardCharsets.UTF_8);
        long waitMillis = waitMillis(exchange.parameters());
        Acquisition acquisition =
                Acquisition.of(exchange.mayBeDeserted(), name, ttl, waitMillis, ByteBuffer.wrap(value));
        gateway.write(acquisition.command(), new LockRequest(gateway, exchange, acquisition));
    }

    private static long waitMillis(Parameters parameters) {
        if (!parameters.flag(QUEUE)) {
            return parameters.millis(WAIT, 0, LeaseCommand.WAIT_MILLIS_MAX);
        }
        if (parameters.has(WAIT)) {
            throw new Refused(
                    Problem.badRequest("the parameter 'queue' cannot be combined with 'wait'; join the queue first, "
                            + "then wait with a GET request and the parameter 'place'"));
        }
        return LeaseCommand.QUEUE_ONLY_WAIT_MILLIS;
    }

    @Override
    protected void succeeded(WriteResult.Applied applied) {
        if (applied.outcome() instanceof Outcome.Waiting waiting
                && !exchange.parameters().flag(QUEUE)) {
            LockWaiter.EntryLifetime lifetime = exchange.head().idempotencyKey() != null
                    ? LockWaiter.EntryLifetime.IDEMPOTENCY_KEY
                    : LockWaiter.EntryLifetime.REQUEST;
            new LockWaiter(
                            gateway,
                            exchange,
                            command.name(),
                            waiting.lease(),
                            lifetime,
                            entry -> acquired(entry, applied))
                    .start(command.waitMillis(), false);
        } else {
            super.succeeded(applied);
        }
    }

    private void acquired(QueryResult.QueueEntry entry, WriteResult.Applied queued) {
        Outcome granted = new Outcome.Granted(entry.revision(), entry.lease(), entry.ttlMillis());
        WriteResult.Applied success = new WriteResult.Applied(granted, queued.index(), queued.term());
        if (entry.remainingMillis() < entry.ttlMillis()) {
            // Part of the lease's TTL passed during the wait, which happens for a retried request.
            refresh(entry.lease(), success);
        } else {
            super.succeeded(success);
        }
    }
}
