package io.balsa.admission;

/**
 * What all connections from one address may take together, so that one client in a loop leaves room for the others.
 *
 * @param connectionsMax further ones are closed at once
 * @param requestsPerSecondMax 0: as many as it likes
 * @param bytesPerSecondMax of its requests' bodies and of the answers; 0: as many as it likes
 */
public record ClientLimits(int connectionsMax, long requestsPerSecondMax, long bytesPerSecondMax) {
    /** Nearly all connections of a server: the others get in, and nothing is counted. */
    public static final ClientLimits DEFAULT = new ClientLimits(11_000, 0, 0);
}
