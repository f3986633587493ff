package io.balsa.port.admission;

/**
 * The limits for all connections from one address together, so that one busy client cannot starve the others.
 *
 * @param connectionsMax the maximum number of connections; further ones are refused
 * @param requestsPerSecondMax the request rate limit, or 0 for none
 * @param bytesPerSecondMax the bandwidth limit for request bodies and responses, or 0 for none
 */
public record ClientLimits(int connectionsMax, long requestsPerSecondMax, long bytesPerSecondMax) {
    /** No rate limits, and a connection limit that leaves some of the server's connections to other clients. */
    public static final ClientLimits DEFAULT = new ClientLimits(11_000, 0, 0);

    /** The value of {@code connectionsMax} if none is configured. {@link #within} replaces it with the actual limit. */
    public static final int DERIVED = 0;

    /**
     * Resolves a {@link #DERIVED} connection limit to eleven twelfths of the server's limit, so that one address cannot take all
     * connections.
     *
     * @return these limits unchanged if the connection limit was set explicitly
     */
    public ClientLimits within(int serverConnectionsMax) {
        return connectionsMax == DERIVED
                ? new ClientLimits(
                        serverConnectionsMax - serverConnectionsMax / 12, requestsPerSecondMax, bytesPerSecondMax)
                : this;
    }
}
