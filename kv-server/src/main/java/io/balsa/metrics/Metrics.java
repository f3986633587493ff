package io.balsa.metrics;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Every meter, by area. Thread-safe. Times are given in nanoseconds and published in seconds; a name here like {@code
 * balsa.raft.turn} is {@code balsa_raft_turn_seconds} to Prometheus.
 */
public final class Metrics implements AutoCloseable {
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final Meters meters = new Meters(registry);
    private final JvmMeters jvm = new JvmMeters();
    private final RaftMeters raft = new RaftMeters(meters);
    private final StoreMeters store = new StoreMeters(meters);
    private final SnapshotMeters snapshots = new SnapshotMeters(meters);
    private final RequestMeters requests = new RequestMeters(meters);
    private final LeadershipMeters leadership = new LeadershipMeters(meters);
    private final HttpMeters http = new HttpMeters(meters);

    public RaftMeters raft() {
        return raft;
    }

    public StoreMeters store() {
        return store;
    }

    public SnapshotMeters snapshots() {
        return snapshots;
    }

    public RequestMeters requests() {
        return requests;
    }

    public LeadershipMeters leadership() {
        return leadership;
    }

    /** What goes between the servers. Once. */
    public void transport(Supplier<TransportTotals> totals) {
        TransportMeters.register(meters, totals);
    }

    /**
     * TLS of one port. Once for each that has it.
     *
     * @param secondsLeft until the certificate in use expires
     * @param encrypted accepted connections that speak TLS
     * @param plain those that spoke plain text
     * @param failed those whose handshakes have failed
     */
    public void tls(
            String port, LongSupplier secondsLeft, LongSupplier encrypted, LongSupplier plain, LongSupplier failed) {
        TlsMeters.register(meters, port, secondsLeft, encrypted, plain, failed);
    }

    /** What the HTTP door holds. Once. */
    public void http(IntSupplier connections, IntSupplier inFlight, LongSupplier bytes) {
        http.held(connections, inFlight, bytes);
    }

    /** Registers the number of open calls on the etcd port. Once. */
    public void etcdCalls(IntSupplier open) {
        meters.gauge(
                "balsa.etcd.calls",
                "Open calls on the etcd port, including streams",
                null,
                open::getAsInt,
                Integer::doubleValue);
    }

    /** Registers the accounts of response memory. Call it once. */
    public void responseMemory(LongSupplier results, LongSupplier unsent) {
        meters.gauge(
                "balsa.http.results",
                "Heap used by results that have not been encoded as responses yet",
                "bytes",
                results::getAsLong,
                Long::doubleValue);
        meters.gauge(
                "balsa.http.unsent",
                "Memory used by large responses and watch events that clients have not read yet",
                "bytes",
                unsent::getAsLong,
                Long::doubleValue);
    }

    /**
     * Who watches. Once.
     *
     * @param behind those that have not been told everything
     * @param oldestRevision the first whose changes a watch can still be told
     */
    public void watches(IntSupplier open, IntSupplier behind, LongSupplier oldestRevision) {
        meters.gauge("balsa.watches", "Open watches", null, open::getAsInt, Integer::doubleValue);
        meters.gauge(
                "balsa.watches.behind",
                "Watches that are still catching up with the latest revision",
                null,
                behind::getAsInt,
                Integer::doubleValue);
        meters.gauge(
                "balsa.change.log.oldest.revision",
                "Oldest revision that a watch can start from without reading the stored history",
                null,
                oldestRevision::getAsLong,
                Long::doubleValue);
    }

    /** How many ports let in whoever reaches them from another machine. */
    public void openPorts(IntSupplier ports) {
        meters.gauge(
                "balsa.open.ports",
                "Ports that accept unauthenticated connections from other machines",
                null,
                ports::getAsInt,
                Integer::doubleValue);
    }

    /** For one method of one route; the answers' statuses become a label. */
    public HttpTimer httpTimer(String method, String route) {
        return http.timer(method, route);
    }

    /**
     * Adds the meters of the JVM and the process, unless they are there; the first scrape does. Not at the start, for which a
     * cluster waits: they take some of it, and but for the collections, which are counted from here on, are read when they are scraped.
     */
    public void addJvm() {
        jvm.addTo(registry);
    }

    /** All meters, as OpenMetrics when {@code accept} asks for that, else as Prometheus text. Takes milliseconds. */
    public Scrape scrape(@Nullable String accept) {
        addJvm();
        raft.follow();
        boolean openMetrics = accept != null && accept.contains("application/openmetrics-text");
        String contentType = openMetrics
                ? "application/openmetrics-text; version=1.0.0; charset=utf-8"
                : "text/plain; version=0.0.4; charset=utf-8";
        return new Scrape(contentType, registry.scrape(contentType));
    }

    @Override
    public void close() {
        jvm.close();
        registry.close();
    }

    /** What Prometheus gets. */
    public record Scrape(String contentType, String text) {}
}
