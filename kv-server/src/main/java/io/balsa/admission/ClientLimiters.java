package io.balsa.admission;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks the {@link ClientLimiter} of each client address. Thread-safe. */
final class ClientLimiters {
    private final ClientLimits limits;
    private final Map<String, ClientLimiter> byAddress = new ConcurrentHashMap<>();

    ClientLimiters(ClientLimits limits) {
        this.limits = limits;
    }

    /**
     * Counts a new connection and returns its client's limiter, or {@link ClientLimiter#REFUSED} if the client has too
     * many connections. Call {@link #release} once when the connection closes.
     */
    ClientLimiter acquire(SocketAddress remote) {
        String address =
                remote instanceof InetSocketAddress ip ? ip.getAddress().getHostAddress() : "";
        boolean[] refused = new boolean[1];
        ClientLimiter client = byAddress.compute(address, (key, known) -> {
            ClientLimiter found = known == null ? new ClientLimiter(address, limits) : known;
            refused[0] = found.connections >= limits.connectionsMax();
            found.connections += refused[0] ? 0 : 1;
            return found;
        });
        return refused[0] ? ClientLimiter.REFUSED : client;
    }

    /** Counts a closed connection, and removes the limiter after the client's last one. */
    void release(ClientLimiter client) {
        if (client == ClientLimiter.REFUSED) {
            return;
        }
        byAddress.computeIfPresent(client.address, (address, known) -> {
            known.connections--;
            return known.connections == 0 ? null : known;
        });
    }
}
