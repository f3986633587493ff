package io.balsa.port.admission;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The connections above a limit, each of which carries a single request. Clients cannot occupy the reserve, because a
 * new connection displaces the oldest one, except those of probes and operators. That is usually a watch or a long wait,
 * whose client then connects again. Thread-safe.
 */
public final class ConnectionReserve {
    /** The usual size, at which a probe can send its request before a crowd of reconnecting clients displaces it. */
    public static final int SIZE = 512;

    /** The connections that can be displaced, oldest first, with the actions that close them. */
    private final Map<ClientBudget, Runnable> displaceable = new LinkedHashMap<>();

    private final Set<ClientBudget> kept = new HashSet<>();

    final int size;

    ConnectionReserve(int size) {
        this.size = size;
    }

    /** Adds a connection. Returns false if all connections in the reserve are being kept. */
    boolean enter(ClientBudget connection, Runnable close) {
        Runnable displace = () -> {};
        synchronized (this) {
            if (kept.size() >= size) {
                return false;
            }
            if (displaceable.size() + kept.size() >= size) {
                displace = displaceable.remove(displaceable.keySet().iterator().next());
            }
            displaceable.put(connection, () -> {
                connection.countRefusal();
                close.run();
            });
        }
        Objects.requireNonNull(displace).run();
        return true;
    }

    synchronized void keep(ClientBudget connection) {
        if (displaceable.remove(connection) != null) {
            kept.add(connection);
        }
    }

    synchronized void leave(ClientBudget connection) {
        displaceable.remove(connection);
        kept.remove(connection);
    }
}
