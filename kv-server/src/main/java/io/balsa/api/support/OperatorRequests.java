package io.balsa.api.support;

import io.balsa.http.Exchange;

/** Recognizes the requests of probes, monitoring and operators, which a server serves even when it is full. */
public final class OperatorRequests {
    private OperatorRequests() {}

    public static boolean includes(Exchange exchange) {
        if (isAt(exchange, "/v1/status") || isAt(exchange, "/version")) {
            // Clients choose a server by these two, and keep the connection. They must not choose a full one.
            return !exchange.wantsKeepAlive();
        }
        return switch ((RoutePermission) exchange.permission()) {
            case NOTHING, VIEW, BACKUP, OPERATE -> true;
            default -> isAt(exchange, "/v1/history");
        };
    }

    private static boolean isAt(Exchange exchange, String path) {
        return exchange.target().equals(path) || exchange.target().startsWith(path + "?");
    }
}
