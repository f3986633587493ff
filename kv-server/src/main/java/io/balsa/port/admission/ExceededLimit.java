package io.balsa.port.admission;

/** The limit that a connection exceeds, with the texts for the client and the log. */
public record ExceededLimit(int limit, String reason, String remedy) {
    static ExceededLimit ofServer(PortLimits limits) {
        return new ExceededLimit(
                limits.connectionsMax(),
                "this server has reached its limit of " + limits.connectionsMax() + " connections",
                "raise --max-connections, or use fewer clients");
    }

    static ExceededLimit ofAddress(ClientLimits limits) {
        return new ExceededLimit(
                limits.connectionsMax(),
                "the client's address has reached its limit of " + limits.connectionsMax() + " connections",
                "share connections in that client, or raise --client-connections");
    }
}
