package io.balsa.port.http.support;

import io.balsa.port.http.server.Exchange;

/** Recognizes the requests of probes, monitoring and operators, which have priority at a full server. */
public final class OperatorRequests {
    private OperatorRequests() {}

    public static boolean includes(Exchange exchange) {
        return switch ((RoutePermission) exchange.permission()) {
            // The Java client chooses a server by this route, and must not choose a full one.
            case NOTHING -> !isAt(exchange, "/version");
            case VIEW, BACKUP, OPERATE -> true;
            default -> isAt(exchange, "/v1/history");
        };
    }

    private static boolean isAt(Exchange exchange, String path) {
        return exchange.target().equals(path) || exchange.target().startsWith(path + "?");
    }
}
