package io.balsa.admission;

import io.balsa.metrics.Metrics;
import java.net.SocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The connection, request and memory budgets of one server, shared by the HTTP and etcd ports. Thread-safe. */
public final class Budgets {
    /** How many further connections an enlarged one counts as. Its line buffer is up to four times as large. */
    private static final int ENLARGEMENT = 3;

    private final PortLimits limits;
    private final RefusalLog refusals = new RefusalLog();
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicInteger enlargements = new AtomicInteger();
    private final ClientLimiters clients;
    private final ResponseMemory memory;

    final Admission admission;

    /** Creates the budgets and registers their gauges. */
    public Budgets(PortLimits limits, Metrics metrics) {
        this.limits = limits;
        clients = new ClientLimiters(limits.perClient());
        admission = new Admission(limits.inFlightRequestsMax(), limits.inFlightBytesMax(), refusals);
        memory = new ResponseMemory(limits.responseBytesMax(), refusals);
        metrics.http(this::connections, admission::requests, admission::bytes);
        metrics.responseMemory(memory::resultBytes, memory::unsentBytes);
    }

    public PortLimits limits() {
        return limits;
    }

    public ResponseMemory memory() {
        return memory;
    }

    public RefusalLog refusals() {
        return refusals;
    }

    /**
     * Counts a new connection and returns its budget, or null if the server or this client has too many connections.
     */
    public @Nullable ClientBudget admit(SocketAddress remote) {
        ClientLimiter client = clients.acquire(remote);
        if (client == ClientLimiter.REFUSED) {
            refusals.warn(
                    "closed a connection from an address that has "
                            + limits.perClient().connectionsMax(),
                    "share connections in that client, or raise --client-connections");
            return null;
        }
        if (!isWithinLimit(connections.incrementAndGet() + enlargements.get())) {
            release(client);
            return null;
        }
        return new ClientBudget(this, client);
    }

    boolean tryEnlargeConnection() {
        if (!isWithinLimit(connections.get() + enlargements.addAndGet(ENLARGEMENT))) {
            releaseEnlargement();
            return false;
        }
        return true;
    }

    void releaseEnlargement() {
        enlargements.addAndGet(-ENLARGEMENT);
    }

    private boolean isWithinLimit(int count) {
        if (count > limits.connectionsMax()) {
            refusals.warn(
                    "closed a connection because " + limits.connectionsMax() + " are open",
                    "spread the clients over all servers, or lower --client-connections");
            return false;
        }
        return true;
    }

    public int connections() {
        return connections.get();
    }

    void release(ClientLimiter client) {
        connections.decrementAndGet();
        clients.release(client);
    }

    /** Returns whether one more request without a body would be admitted. */
    public boolean admitsRequests() {
        return admission.hasCapacity();
    }

    /** Returns whether over half of the request memory is in use, so that stalled uploads should time out sooner. */
    public boolean isRequestMemoryScarce() {
        return admission.bytes() > limits.inFlightBytesMax() / 2;
    }
}
