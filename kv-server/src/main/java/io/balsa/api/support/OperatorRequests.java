package io.balsa.api.support;

import io.balsa.http.Exchange;

/** Recognizes the requests of probes, monitoring and operators, which have priority at a full server. */
public final class OperatorRequests {
    private OperatorRequests() {}

    public static boolean includes(Exchange exchange) {
        if (isAt(exchange, "/v1/status") || isAt(exchange, "/version")) {
            // The Java client chooses a server by these two, and keeps the connection. It must not choose a full one.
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
