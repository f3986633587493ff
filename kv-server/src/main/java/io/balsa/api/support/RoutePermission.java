package io.balsa.api.support;

import io.balsa.http.Exchange;
import io.balsa.kv.Role;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** What each route asks of its caller, where access is limited. A route that is not here is not served at all. */
public enum RoutePermission {
    /** For anybody: it tells nothing that a port scan would not. */
    NOTHING,
    /** A right on the keys, locks or leases that it names: the state decides ({@link AuthenticatedNode}). */
    RIGHTS,
    /** To be a user: clients look for the leader there. */
    USER,
    /** To see how the cluster is. */
    VIEW,
    /** To download backups. */
    BACKUP,
    /** To be an operator. Its service asks the {@link ClusterAuthorizer}, or the state decides, once it has read the request. */
    OPERATE;

    /** By the method and template of its route. */
    private static final Map<String, RoutePermission> OF = new HashMap<>();

    static {
        say(
                NOTHING,
                "GET /livez",
                "GET /readyz",
                "GET /version",
                "GET /openapi.yaml",
                "GET /v1/limits",
                "GET /v1/access",
                "GET /ui",
                "GET /ui/{file}");
        say(
                RIGHTS,
                "GET /v1/kv/{key}",
                "PUT /v1/kv/{key}",
                "DELETE /v1/kv/{key}",
                "GET /v1/kv",
                "DELETE /v1/kv",
                "POST /v1/kv/{key}",
                "POST /v1/batch",
                "POST /v1/txn",
                "GET /v1/watch",
                "GET /v1/leases",
                "POST /v1/leases",
                "POST /v1/leases/{id}/keepalive",
                "GET /v1/leases/{id}",
                "DELETE /v1/leases/{id}",
                "GET /v1/locks",
                "GET /v1/locks/{name}",
                "POST /v1/locks/{name}",
                "DELETE /v1/locks/{name}");
        say(BACKUP, "GET /v1/snapshot");
        say(USER, "GET /v1/status");
        say(
                VIEW,
                "GET /metrics",
                "GET /v1/cluster",
                "GET /v1/cluster/servers",
                "GET /v1/cluster/elections",
                "GET /v1/cluster/elections/{term}");
        say(
                OPERATE,
                "POST /v1/cluster/members",
                "DELETE /v1/cluster/members/{id}",
                "POST /v1/cluster/members/{id}/promote",
                "POST /v1/cluster/leader",
                "PUT /v1/access",
                "GET /v1/roles",
                "GET /v1/roles/{name}",
                "PUT /v1/roles/{name}",
                "DELETE /v1/roles/{name}",
                "GET /v1/users",
                "GET /v1/users/{name}",
                "PUT /v1/users/{name}",
                "DELETE /v1/users/{name}",
                "GET /v1/users/{name}/tokens",
                "POST /v1/users/{name}/tokens",
                "DELETE /v1/tokens/{id}");
    }

    private static void say(RoutePermission needs, String... routes) {
        for (String route : routes) {
            if (OF.put(route, needs) != null) {
                throw new AssertionError(route + " is there twice");
            }
        }
    }

    /** All routes, and what they need. */
    public static Map<String, RoutePermission> table() {
        return Map.copyOf(OF);
    }

    static RoutePermission of(String route) {
        RoutePermission needs = OF.get(route);
        if (needs == null) {
            throw new IllegalStateException("Needs does not say who may use " + route);
        }
        return needs;
    }

    /** What serves the route, behind the gate if it needs one. Throws IllegalStateException for one that is not here. */
    public static Consumer<Exchange> guard(String route, Consumer<Exchange> handler, ClusterAuthorizer authorizer) {
        return switch (of(route)) {
            case NOTHING, RIGHTS, OPERATE -> handler;
            case BACKUP -> exchange -> authorizer.ask(exchange, Role.OfCluster.BACKUP, () -> handler.accept(exchange));
            case USER -> exchange -> authorizer.lets(exchange, Role.OfCluster.NOTHING, () -> handler.accept(exchange));
            case VIEW -> exchange -> authorizer.lets(exchange, Role.OfCluster.VIEW, () -> handler.accept(exchange));
        };
    }
}
