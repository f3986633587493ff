package io.balsa.report.metrics;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The registry of all metrics, grouped by area. Thread-safe. Durations are recorded in nanoseconds and published in
 * seconds; for example, Prometheus sees {@code balsa.raft.turn} as {@code balsa_raft_turn_seconds}.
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

    /** Registers the metrics of the peer transport. Call it once. */
    public void transport(Supplier<TransportTotals> totals) {
        TransportMeters.register(meters, totals);
    }

    /**
     * Registers the TLS metrics of one port. Call it once per port.
     *
     * @param secondsLeft the time until the certificate in use expires
     * @param encrypted the number of accepted TLS connections
     * @param plain the number of plain text connections
     * @param failed the number of failed handshakes
     */
    public void tls(
            String port, LongSupplier secondsLeft, LongSupplier encrypted, LongSupplier plain, LongSupplier failed) {
        TlsMeters.register(meters, port, secondsLeft, encrypted, plain, failed);
    }

    /** Registers the gauges for client connections, requests in flight and their memory. Call it once. */
    public void http(IntSupplier connections, IntSupplier inFlight, LongSupplier bytes) {
        http.registerGauges(connections, inFlight, bytes);
    }

    /** Registers the limit on client connections, and the count of refused ones. Call it once. */
    public void connectionLimit(int limit, LongSupplier refused) {
        http.registerConnectionLimit(limit, refused);
    }

    /** Registers the gauge for open calls on the etcd port. Call it once. */
    public void etcdCalls(IntSupplier open) {
        meters.gauge(
                "balsa.etcd.calls",
                "Open calls on the etcd port, including streams",
                null,
                open::getAsInt,
                Integer::doubleValue);
    }

    /** Registers the gauges for response memory. Call it once. */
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
     * Registers the watch gauges. Call it once.
     *
     * @param behind the number of watches that are still catching up
     * @param oldestRevision the oldest revision in the change log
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

    /** Registers the counter of dropped log lines. Call it once. */
    public void droppedLogLines(LongSupplier count) {
        meters.total(
                "balsa.log.dropped",
                "Log lines dropped because the log did not accept them in time",
                null,
                count::getAsLong,
                Long::doubleValue);
    }

    /** Registers the gauge for ports that accept unauthenticated connections from other machines. */
    public void openPorts(IntSupplier ports) {
        meters.gauge(
                "balsa.open.ports",
                "Ports that accept unauthenticated connections from other machines",
                null,
                ports::getAsInt,
                Integer::doubleValue);
    }

    /** Returns the timer for one method of one route. The response status becomes a label. */
    public HttpTimer httpTimer(String method, String route) {
        return http.timer(method, route);
    }

    /**
     * Registers the JVM and process metrics, which would slow down startup if the constructor did it. The first scrape
     * calls this too; repeated calls do nothing. Garbage collections before the first call are not counted.
     */
    public void addJvm() {
        jvm.addTo(registry);
    }

    /**
     * Renders all metrics as OpenMetrics if {@code accept} requests it, or else as Prometheus text. Takes milliseconds.
     */
    public Scrape scrape(@Nullable String accept) {
        addJvm();
        raft.beforeScrape();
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

    public record Scrape(String contentType, String text) {}
}
