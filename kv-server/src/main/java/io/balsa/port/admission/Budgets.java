package io.balsa.port.admission;

import io.balsa.report.metrics.Metrics;
import java.net.SocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The connection, request and memory budgets of one server, shared by the HTTP and etcd ports. Thread-safe. */
public final class Budgets {
    /** How many further connections an enlarged one counts as. Its line buffer is up to four times as large. */
    private static final int ENLARGEMENT = 3;

    private final PortLimits limits;
    private final RefusalLog refusals = new RefusalLog();
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicInteger enlargements = new AtomicInteger();
    private final LongAdder refusedConnections = new LongAdder();
    private final ClientLimiters clients;
    private final ResponseMemory memory;

    final Admission admission;
    final ConnectionReserve reserve;

    /** Creates the budgets with a reserve of the usual size. */
    public Budgets(PortLimits limits, Metrics metrics) {
        this(limits, ConnectionReserve.SIZE, metrics);
    }

    /** Creates the budgets and registers their gauges. */
    public Budgets(PortLimits limits, int reserveSize, Metrics metrics) {
        this.limits = limits;
        reserve = new ConnectionReserve(reserveSize);
        clients = new ClientLimiters(limits.perClient());
        admission = new Admission(limits.inFlightRequestsMax(), limits.inFlightBytesMax(), refusals);
        memory = new ResponseMemory(limits.responseBytesMax(), refusals);
        metrics.http(this::connections, admission::requests, admission::bytes);
        metrics.connectionLimit(limits.connectionsMax(), refusedConnections::sum);
        metrics.responseMemory(memory::resultBytes, memory::unsentBytes);
    }

    public PortLimits limits() {
        return limits;
    }

    public int reserveSize() {
        return reserve.size;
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
        ClientBudget budget = newBudget(remote);
        return budget.exceededLimit() == null ? budget : refuse(budget);
    }

    /**
     * Like {@link #admit}, but puts a connection above a limit into the {@link ConnectionReserve} if it can.
     *
     * @param close closes the connection when another one displaces it; called on any thread
     */
    public @Nullable ClientBudget admitOrReserve(SocketAddress remote, Runnable close) {
        ClientBudget budget = newBudget(remote);
        return budget.exceededLimit() == null || reserve.enter(budget, close) ? budget : refuse(budget);
    }

    private static @Nullable ClientBudget refuse(ClientBudget budget) {
        budget.countRefusal();
        budget.close();
        return null;
    }

    private ClientBudget newBudget(SocketAddress remote) {
        ClientLimiter client = clients.acquire(remote);
        if (!clients.tryAdmit(client)) {
            return new ClientBudget(this, client, ExceededLimit.ofAddress(limits.perClient()));
        }
        if (connections.incrementAndGet() + enlargements.get() > limits.connectionsMax()) {
            releaseAdmission(client);
            return new ClientBudget(this, client, ExceededLimit.ofServer(limits));
        }
        return new ClientBudget(this, client, null);
    }

    void countRefusal(ExceededLimit exceeded) {
        refusedConnections.increment();
        refusals.warn("refused a connection because " + exceeded.reason(), exceeded.remedy());
    }

    boolean tryEnlargeConnection() {
        if (connections.get() + enlargements.addAndGet(ENLARGEMENT) > limits.connectionsMax()) {
            countRefusal(ExceededLimit.ofServer(limits));
            releaseEnlargement();
            return false;
        }
        return true;
    }

    void releaseEnlargement() {
        enlargements.addAndGet(-ENLARGEMENT);
    }

    /** Returns the number of connections that count toward the limit. */
    public int connections() {
        return connections.get();
    }

    void releaseAdmission(ClientLimiter client) {
        connections.decrementAndGet();
        clients.releaseAdmission(client);
    }

    void release(ClientLimiter client) {
        clients.release(client);
    }

    /** Returns whether over half of the request memory is in use, so that stalled uploads should time out sooner. */
    public boolean isRequestMemoryScarce() {
        return admission.bytes() > limits.inFlightBytesMax() / 2;
    }
}
