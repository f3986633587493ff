package io.balsa.port.http.lease;

import static io.balsa.port.http.support.CommonParameters.CONSISTENCY;
import static io.balsa.port.http.support.CommonParameters.LIMIT;
import static io.balsa.port.http.support.CommonParameters.TIMEOUT;

import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.port.http.keys.RangeService;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.JsonBody;
import io.balsa.port.http.server.Limits;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.server.Routes;
import io.balsa.port.http.server.Service;
import io.balsa.port.http.support.Conditions;
import io.balsa.port.http.support.LeaseParameters;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.Problems;
import io.balsa.port.http.support.RoutePermission;
import io.balsa.port.http.support.SingleWrite;
import java.nio.ByteBuffer;

/** {@code /v1/leases}: grants, renews, lists and revokes leases. */
public final class LeaseService implements Service {
    private static final String LEASES = "/v1/leases";
    private static final String LEASE = LEASES + "/{id}";
    private static final Parameter CURSOR = new Parameter("cursor");

    private final NodeGateway gateway;
    private final RenewalBatcher renewals;

    public LeaseService(NodeGateway gateway, RenewalBatcher renewals) {
        this.renewals = renewals;
        this.gateway = gateway;
    }

    @Override
    public void register(Routes routes) {
        routes.post(LEASES, this::grant)
                .requires(RoutePermission.GRANT_LEASE)
                .parameters(TIMEOUT)
                .takesBody()
                .redirectsEarly(gateway::redirects);
        routes.post(LEASE + "/keepalive", this::keepAlive)
                .requires(RoutePermission.CHANGE_LEASE)
                .parameters(TIMEOUT)
                .redirectsEarly(gateway::redirects);
        routes.get(LEASES, this::list)
                .requires(RoutePermission.READ_LEASE)
                .parameters(LIMIT, CURSOR, CONSISTENCY, TIMEOUT);
        routes.get(LEASE, this::get).requires(RoutePermission.READ_LEASE).parameters(CONSISTENCY, TIMEOUT);
        routes.delete(LEASE, this::end)
                .requires(RoutePermission.CHANGE_LEASE)
                .parameters(TIMEOUT)
                .redirectsEarly(gateway::redirects);
    }

    private void grant(Exchange exchange) {
        exchange.readBody(Limits.REQUEST_BYTES_MAX, "the request body", body -> grant(exchange, body));
    }

    private void grant(Exchange exchange, ByteBuffer body) {
        JsonBody members = JsonBody.read(body, "a JSON object such as {\"ttl\":\"30s\"}", "ttl");
        Grant grant = Grant.of(members.requiredText("ttl"));
        gateway.write(exchange, grant.command(), grant);
    }

    private void keepAlive(Exchange exchange) {
        exchange.setMayRenew(true);
        exchange.admit();
        Renewal renewal = new Renewal(LeaseParameters.id(exchange.variable()), exchange.startNanos());
        gateway.write(
                renewals.batching(gateway.node(exchange), gateway.responses.callers.credential(exchange)),
                renewal.command(),
                new SingleWrite(gateway, exchange, renewal));
    }

    private void end(Exchange exchange) {
        exchange.admit();
        Revocation revocation = Revocation.ofLease(LeaseParameters.id(exchange.variable()));
        gateway.write(exchange, revocation.command(), revocation);
    }

    private void get(Exchange exchange) {
        Conditions.check(exchange.head());
        gateway.read(exchange, new Query.Lease(LeaseParameters.id(exchange.variable())), LeaseService::found);
    }

    private static void found(Exchange exchange, Query query, QueryResult result) {
        long id = ((Query.Lease) query).id();
        QueryResult.Lease lease = (QueryResult.Lease) result;
        if (lease.ttlMillis() == 0) {
            exchange.response().send(Problems.leaseNotFound(id));
            return;
        }
        exchange.response().sendObject(200, json -> {
            json.field("lease", id);
            json.field("ttlMillis", lease.ttlMillis());
            json.field("remainingMillis", lease.remainingMillis());
            json.field("keys", lease.keys());
        });
    }

    private void list(Exchange exchange) {
        Conditions.check(exchange.head());
        String cursor = exchange.parameters().word(CURSOR);
        if (cursor != null && !cursor.matches("[0-9]{1,18}") && !LeaseParameters.isId(cursor)) {
            throw new Refused(Problem.badRequest("invalid cursor: pass the one from the previous page"));
        }
        int limit = exchange.parameters().positive(LIMIT, RangeService.PAGE_ITEMS_DEFAULT, RangeService.PAGE_ITEMS_MAX);
        gateway.read(
                exchange,
                new Query.Leases(cursor == null ? 0 : Long.parseLong(cursor), limit),
                (asked, query, result) -> listed(exchange, (QueryResult.Leases) result));
    }

    private static void listed(Exchange exchange, QueryResult.Leases page) {
        exchange.response().sendObject(200, json -> {
            json.beginArray("items");
            for (QueryResult.Leases.Item lease : page.items()) {
                json.beginObject();
                json.field("lease", lease.id());
                json.field("ttlMillis", lease.ttlMillis());
                json.field("remainingMillis", lease.remainingMillis());
                json.field("keys", lease.keys());
                json.nullable("owner", lease.owner());
                json.nullable("lock", lease.lock());
                json.field("waiting", lease.waiting());
                json.endObject();
            }
            json.endArray();
            json.field("more", page.last() != 0);
            if (page.last() != 0) {
                json.field("cursor", Long.toString(page.last()));
            }
            json.field("revision", page.revision());
        });
    }
}
