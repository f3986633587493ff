package io.balsa.admission;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The connections above a limit. Each carries a single request, which is served if it is a probe's or an operator's, and
 * otherwise rejected. Clients cannot occupy the reserve, because a new connection displaces the oldest one that is not
 * being served. Thread-safe.
 */
public final class ConnectionReserve {
    /** Large enough that a probe can send its request before a crowd of reconnecting clients displaces it. */
    public static final int SIZE = 512;

    /** The connections that can be displaced, oldest first, with the actions that close them. */
    private final Map<ClientBudget, Runnable> waiting = new LinkedHashMap<>();

    private final Set<ClientBudget> served = new HashSet<>();

    ConnectionReserve() {}

    /** Adds a connection. Returns false if all connections in the reserve are being served. */
    boolean enter(ClientBudget connection, Runnable close) {
        Runnable displace;
        synchronized (this) {
            if (served.size() >= SIZE) {
                return false;
            }
            displace = waiting.size() + served.size() < SIZE
                    ? () -> {}
                    : waiting.remove(waiting.keySet().iterator().next());
            waiting.put(connection, close);
        }
        if (displace != null) {
            displace.run();
        }
        return true;
    }

    synchronized void keep(ClientBudget connection) {
        if (waiting.remove(connection) != null) {
            served.add(connection);
        }
    }

    synchronized void leave(ClientBudget connection) {
        waiting.remove(connection);
        served.remove(connection);
    }
}
