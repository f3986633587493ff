package io.balsa.port.http.lock;

import static io.balsa.port.http.support.CommonParameters.CONSISTENCY;
import static io.balsa.port.http.support.CommonParameters.LIMIT;
import static io.balsa.port.http.support.CommonParameters.TIMEOUT;

import io.balsa.kv.Holder;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.Waiter;
import io.balsa.node.Consistency;
import io.balsa.port.http.lease.Revocation;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.JsonBuffer;
import io.balsa.port.http.server.Limits;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Parameters;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.Route;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.CommonParameters;
import io.balsa.port.http.support.Conditions;
import io.balsa.port.http.support.LeaseParameters;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.PageCursor;
import io.balsa.port.http.support.Problems;
import io.balsa.port.http.support.Responses;
import io.balsa.port.http.support.RoutePermission;
import java.util.Objects;

/** {@code /v1/locks}: acquires, releases and lists locks, which also implement leader election. */
public final class LockService implements Service {
    private static final String LOCKS = "/v1/locks";
    private static final String LOCK = LOCKS + "/{name}";

    static final Parameter FENCE = new Parameter("fence");
    /** The lease ID of a queue entry. The request waits until that entry holds the lock. */
    private static final Parameter PLACE = new Parameter("place");
    /** Also ends that wait once all earlier entries have the same value. */
    private static final Parameter SHARED = new Parameter("shared");

    static final Parameter PREFIX = new Parameter("prefix");
    static final Parameter CURSOR = new Parameter("cursor");

    private static final int PAGE_ITEMS_DEFAULT = 100;
    private static final int PAGE_ITEMS_MAX = 1_000;
    /** The page size when queues are included, whose entries are looked up one by one on the Raft thread. */
    private static final int PAGE_QUEUES_MAX = 100;

    /** Queue entries shown per lock in a list. {@link #WAITERS_MAX} applies to a single lock. */
    private static final int LISTED_WAITERS_MAX = 10;

    private static final int WAITERS_MAX = 1_000;

    /**
     * Distinguishes the cursors of lock listings from those of key listings. It takes the place of the delimiter in a
     * cursor's checksum. A key listing never has an empty delimiter, so its cursors are rejected here.
     */
    private static final byte[] CURSOR_DISCRIMINATOR = {};

    private final NodeGateway gateway;
    private final Responses responses;

    public LockService(NodeGateway gateway) {
        this.gateway = gateway;
        this.responses = gateway.responses;
    }

    @Override
    public void register(Routes routes) {
        routes.post(LOCK, this::acquire)
                .requires(RoutePermission.LOCK)
                .parameters(LockRequest.WAIT, LockRequest.QUEUE, TIMEOUT)
                .takesBody()
                .redirectsEarly(gateway::redirects);
        routes.delete(LOCK, this::release)
                .requires(RoutePermission.CHANGE_LEASE)
                .parameters(FENCE, TIMEOUT)
                .redirectsEarly(gateway::redirects);
        routes.get(LOCK, this::get)
                .requires(RoutePermission.READ_LOCK)
                .parameters(PLACE, SHARED, Route.FORWARD, LockRequest.WAIT, LockRequest.QUEUE, CONSISTENCY, TIMEOUT);
        routes.get(LOCKS, this::list)
                .requires(RoutePermission.READ_LOCK)
                .parameters(PREFIX, LockRequest.QUEUE, LIMIT, CURSOR, CONSISTENCY, TIMEOUT);
        routes.allowVariableInQuery(LOCK);
    }

    private void acquire(Exchange exchange) {
        Key name = LeaseParameters.lockName(exchange.variable());
        exchange.readBody(
                Limits.REQUEST_BYTES_MAX, "the request body", body -> LockRequest.start(gateway, exchange, name, body));
    }

    static long fence(Exchange exchange) {
        long fence = exchange.parameters().revision(FENCE);
        if (fence < 0) {
            throw new Refused(
                    Problem.badRequest(
                            "missing parameter 'fence': pass the holder's fencing token, which a GET request for the lock returns"));
        }
        return fence;
    }

    private void release(Exchange exchange) {
        Key name = LeaseParameters.lockName(exchange.variable());
        long fence = fence(exchange);
        exchange.admit();
        Revocation release = Revocation.ofLock(name, fence);
        gateway.write(exchange, release.command(), release);
    }

    private void get(Exchange exchange) {
        Conditions.check(exchange.head());
        Key name = LeaseParameters.lockName(exchange.variable());
        if (exchange.parameters().has(PLACE)) {
            await(exchange, name);
            return;
        }
        refuse(exchange, LockRequest.WAIT, "without 'place'");
        refuse(exchange, SHARED, "without 'place'");
        int waiters = exchange.parameters().flag(LockRequest.QUEUE) ? WAITERS_MAX + 1 : 0;
        gateway.read(exchange, new Query.Lock(name, waiters), LockService::found);
    }

    private void await(Exchange exchange, Key name) {
        refuse(exchange, CONSISTENCY, "with 'place', because the leader always serves that request");
        refuse(exchange, LockRequest.QUEUE, "with 'place'");
        Parameters parameters = exchange.parameters();
        long waitMillis = parameters.millis(LockRequest.WAIT, 0, LeaseCommand.WAIT_MILLIS_MAX);
        long lease = LeaseParameters.id(Objects.requireNonNull(parameters.bytes(PLACE)));
        new LockWaiter(gateway, exchange, name, lease, LockWaiter.EntryLifetime.CLIENT_RENEWED, found -> {
                    responses.consistencyHeader(exchange, Consistency.LINEARIZABLE);
                    send(exchange, Objects.requireNonNull(found.holder()), 0);
                })
                .start(waitMillis, parameters.flag(SHARED));
    }

    static void refuse(Exchange exchange, Parameter parameter, String when) {
        if (exchange.parameters().has(parameter)) {
            throw new Refused(Problem.badRequest("the parameter '" + parameter.name() + "' cannot be used " + when));
        }
    }

    private static void found(Exchange exchange, Query query, QueryResult result) {
        Holder holder = ((QueryResult.Lock) result).holder();
        if (holder == null) {
            exchange.response().send(Problems.notHeld(((Query.Lock) query).name()));
            return;
        }
        send(exchange, holder, ((Query.Lock) query).queueMax());
    }

    private static void send(Exchange exchange, Holder holder, int waitersRequested) {
        exchange.response().sendObject(200, json -> fields(json, holder, waitersRequested));
    }

    /**
     * Writes a holder and its queue. {@code waitersRequested} is the number of queue entries requested, which is one more than are
     * shown, or 0 to omit the queue.
     */
    static void fields(JsonBuffer json, Holder holder, int waitersRequested) {
        json.textField("name", holder.name().toBytes());
        json.field("fence", holder.fence());
        json.textField("value", CommonParameters.bytes(holder.value()));
        json.field("ttlMillis", holder.ttlMillis());
        json.field("remainingMillis", holder.remainingMillis());
        if (waitersRequested == 0) {
            return;
        }
        json.beginArray("queue");
        for (Waiter waiter : holder.queue().subList(0, Math.min(holder.queue().size(), waitersRequested - 1))) {
            json.beginObject();
            json.field("lease", waiter.lease());
            json.textField("value", CommonParameters.bytes(waiter.value()));
            json.field("ttlMillis", waiter.ttlMillis());
            json.field("remainingMillis", waiter.remainingMillis());
            json.endObject();
        }
        json.endArray();
        json.field("queueIsLonger", holder.queue().size() >= waitersRequested);
    }

    private void list(Exchange exchange) {
        Conditions.check(exchange.head());
        Parameters parameters = exchange.parameters();
        byte[] cursor = parameters.bytes(CURSOR);
        KeyRange range = range(parameters);
        Key after = cursor == null || cursor.length == 0
                ? null
                : Key.of(PageCursor.decode(cursor, range, false, CURSOR_DISCRIMINATOR));
        boolean queues = parameters.flag(LockRequest.QUEUE);
        int limit = parameters.positive(LIMIT, PAGE_ITEMS_DEFAULT, queues ? PAGE_QUEUES_MAX : PAGE_ITEMS_MAX);
        int waiters = queues ? LISTED_WAITERS_MAX + 1 : 0;
        gateway.read(exchange, new Query.Locks(range, after, limit, waiters), LockService::listed);
    }

    static KeyRange range(Parameters parameters) {
        byte[] prefix = parameters.bytes(PREFIX);
        return KeyRange.ofPrefix(
                prefix == null || prefix.length == 0
                        ? new byte[0]
                        : LeaseParameters.lockName(prefix).toBytes());
    }

    private static void listed(Exchange exchange, Query query, QueryResult result) {
        QueryResult.Locks locks = (QueryResult.Locks) result;
        exchange.response().sendObject(200, json -> {
            json.beginArray("items");
            for (Holder holder : locks.holders()) {
                json.beginObject();
                fields(json, holder, ((Query.Locks) query).queueMax());
                json.endObject();
            }
            json.endArray();
            Key last = locks.last();
            json.field("more", last != null);
            if (last != null) {
                json.field(
                        "cursor",
                        PageCursor.encode(((Query.Locks) query).range(), false, CURSOR_DISCRIMINATOR, last.toBytes()));
            }
            json.field("revision", locks.revision());
        });
    }
}
