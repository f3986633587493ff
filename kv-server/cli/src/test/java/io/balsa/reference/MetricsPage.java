package io.balsa.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.DiskUsage;
import io.balsa.node.NodeStatus;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.balsa.report.health.Location;
import io.balsa.report.health.Vitals;
import io.balsa.report.metrics.Metrics;
import io.balsa.report.metrics.StoreSizes;
import io.balsa.report.metrics.TransportTotals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates the metric reference from a scrape in which every meter is registered. */
final class MetricsPage {
    private static final Pattern FAMILY = Pattern.compile("# HELP (balsa_\\w+) (.*)\n# TYPE \\1 (\\w+)\n(.*)");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");
    private static final Pattern NAME_IN_SOURCE = Pattern.compile("\"(balsa(\\.\\w+)+)\"");
    private static final String INTRODUCTION = """
            # Metrics

            Each server exposes these metrics at `/metrics`, in the Prometheus or OpenMetrics text format.
            When authentication is enabled, scraping requires the `view` cluster permission.
            See [Troubleshooting](../operating/troubleshooting.md#alerts) for alerts
            and the [Java guide](../using/java.md) for client metrics.

            - Each histogram has `_bucket`, `_count` and `_sum` series, and a `_max` gauge with the recent maximum.
            - Metrics for requests, failures, elections and backups may be absent until the first such event.
            - TLS metrics exist only for ports that use TLS.
            - The `balsa_http_*` metrics include the etcd port. Its gRPC calls have the method `GRPC`, and the HTTP equivalent of their status.
            - The server also exposes Micrometer's standard `jvm_*`, `process_*` and `system_*` metrics, which depend on the JVM.

            """;

    private MetricsPage() {}

    static String render() throws IOException {
        Map<String, String> rows = new TreeMap<>();
        Matcher family = FAMILY.matcher(scrapeAll());
        while (family.find()) {
            String name = family.group(1);
            if (!rows.containsKey(name.replaceFirst("_max$", ""))) {
                rows.put(
                        name,
                        Markdown.row(
                                Markdown.code(name),
                                family.group(3),
                                labels(family.group(4)),
                                Markdown.text(family.group(2)) + "."));
            }
        }
        assertComplete(rows.keySet());
        return INTRODUCTION
                + Markdown.header("Metric", "Type", "Labels", "Description")
                + String.join("", rows.values());
    }

    private static String labels(String sample) {
        return LABEL.matcher(sample)
                .results()
                .map(label -> label.group(1))
                .filter(label -> !label.equals("le"))
                .map(Markdown::code)
                .collect(Collectors.joining(", "));
    }

    /** Many meters are registered on first use, so a new one could otherwise be missed. */
    private static void assertComplete(Set<String> scraped) throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("src/main/java/io/balsa/report/metrics"))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".java")).toList()) {
                NAME_IN_SOURCE
                        .matcher(Files.readString(file))
                        .results()
                        .map(match -> match.group(1))
                        .forEach(meter -> assertThat(scraped)
                                .as("MetricsPage.scrapeAll must register %s", meter)
                                .anyMatch(Pattern.compile(
                                                meter.replace('.', '_') + "(_seconds|_bytes|_entries)?(_total)?")
                                        .asMatchPredicate()));
            }
        }
    }

    private static String scrapeAll() {
        try (Metrics metrics = new Metrics()) {
            metrics.raft().node(MetricsPage::leaderStatus);
            metrics.store().sizes(() -> new StoreSizes(0, 0, 0, 0, 0, 0, DiskUsage.UNKNOWN), 0);
            metrics.store().space(() -> 0, () -> 0, 0, () -> false);
            metrics.snapshots().backedUp(Instant.ofEpochSecond(1));
            metrics.snapshots().failed("sent");
            metrics.requests().proposalFailed("busy");
            metrics.requests().readServed("stale", 0);
            metrics.requests().readFailed("busy");
            metrics.leadership().election("timeout", "won", 0, 0);
            metrics.transport(() -> new TransportTotals(0, 0, 0, 0, 0, 0, 0, 0, 0));
            metrics.tls("http", () -> 0, () -> 0, () -> 0, () -> 0);
            metrics.http(() -> 0, () -> 0, () -> 0);
            metrics.connectionLimit(0, () -> 0);
            metrics.httpTimer("GET", "/metrics").record(200, 0);
            metrics.responseMemory(() -> 0, () -> 0);
            metrics.etcdCalls(() -> 0);
            metrics.watches(() -> 0, () -> 0, () -> 0);
            metrics.openPorts(() -> 0);
            metrics.droppedLogLines(() -> 0);
            metrics.raft().voters(MetricsPage::leaderStatus, new Location("node", "zone"));
            metrics.raft().vitals(() -> Vitals.INITIAL);
            return metrics.scrape(null).text();
        }
    }

    private static NodeStatus leaderStatus() {
        NodeId self = new NodeId(1);
        NodeId peer = new NodeId(2);
        return new NodeStatus(
                self,
                new NodeStatus.Leadership("leader", 1, self, 1),
                new NodeStatus.Log(1, 1, 1, 0),
                new NodeStatus.State(0, 0, 0, 0, 0, 0),
                new NodeStatus.Pending(0, 0, 0, 0),
                new NodeStatus.ReadLease(false, false),
                new NodeStatus.Comparisons(0, 0, 0),
                Membership.of(self, peer),
                List.of(new NodeStatus.Member(peer, 0, 0)),
                NodeStatus.Data.CURRENT);
    }
}
