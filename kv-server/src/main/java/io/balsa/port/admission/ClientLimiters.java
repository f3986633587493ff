package io.balsa.port.admission;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Tracks the {@link ClientLimiter} of each client address. Thread-safe. */
final class ClientLimiters {
    /** Bounds the limiters of disconnected clients to about 5 MB. */
    static final int DISCONNECTED_MAX = 16_384;

    private final ClientLimits limits;
    private final Map<String, ClientLimiter> connected = new HashMap<>();
    /** Kept so that reconnecting does not reset a rate limit. Oldest first. */
    private final Map<String, ClientLimiter> disconnected = new LinkedHashMap<>();

    ClientLimiters(ClientLimits limits) {
        this.limits = limits;
    }

    /** Returns the limiter of a new connection's client. Call {@link #release} once when the connection closes. */
    synchronized ClientLimiter acquire(SocketAddress remote) {
        String address =
                remote instanceof InetSocketAddress ip ? ip.getAddress().getHostAddress() : "";
        ClientLimiter client = connected.computeIfAbsent(address, this::resume);
        client.connections++;
        return client;
    }

    /** Counts a connection toward the client's limit, or returns false if that is reached. */
    synchronized boolean tryAdmit(ClientLimiter client) {
        if (client.admitted >= limits.connectionsMax()) {
            return false;
        }
        client.admitted++;
        return true;
    }

    synchronized void releaseAdmission(ClientLimiter client) {
        client.admitted--;
    }

    private ClientLimiter resume(String address) {
        ClientLimiter known = disconnected.remove(address);
        return known == null ? new ClientLimiter(address, limits) : known;
    }

    /** Counts a closed connection. */
    synchronized void release(ClientLimiter client) {
        if (--client.connections > 0) {
            return;
        }
        connected.remove(client.address);
        if (client.isRateLimited) {
            if (disconnected.size() == DISCONNECTED_MAX) {
                evict();
            }
            disconnected.put(client.address, client);
        }
    }

    /** Removes the refilled limiters, and then the oldest. It frees at least a quarter, so that it rarely runs. */
    private void evict() {
        long now = System.nanoTime();
        disconnected.values().removeIf(client -> client.isRefilled(now));
        while (disconnected.size() > DISCONNECTED_MAX / 4 * 3) {
            disconnected.remove(disconnected.keySet().iterator().next());
        }
    }
}
