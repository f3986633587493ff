package io.balsa.port.etcd.cluster;

import io.balsa.etcd.proto.TextResponse;
import io.balsa.kv.Role;
import io.balsa.port.etcd.rpc.Call;
import io.balsa.port.etcd.rpc.CallCounts;
import io.balsa.port.etcd.rpc.Handlers;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.Service;
import io.balsa.port.etcd.support.EtcdNode;
import io.balsa.report.metrics.Metrics;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** {@code GET /metrics}: the metrics of etcd's standard alerts that mean the same in Balsa, under etcd's names. */
public final class MetricsService implements Service {
    /** A metric of etcd, and Balsa's name for it. */
    private record Alias(String etcd, String type, String balsa) {
        List<String> suffixes() {
            return type.equals("histogram") ? List.of("_bucket", "_count", "_sum") : List.of("");
        }
    }

    private static final List<Alias> ALIASES = List.of(
            new Alias("etcd_server_has_leader", "gauge", "balsa_raft_has_leader"),
            new Alias("etcd_server_is_leader", "gauge", "balsa_raft_is_leader"),
            new Alias("etcd_server_leader_changes_seen_total", "counter", "balsa_raft_leader_changes_total"),
            new Alias("etcd_disk_wal_fsync_duration_seconds", "histogram", "balsa_log_commit_seconds"),
            new Alias("etcd_mvcc_db_total_size_in_bytes", "gauge", "balsa_store_quota_used_bytes"),
            new Alias("etcd_server_quota_backend_bytes", "gauge", "balsa_store_quota_bytes"));

    /** etcd counts the writes that Raft drops or that time out, but not those that a limit rejects beforehand. */
    private static final Pattern FAILED_PROPOSALS = Pattern.compile(
            "balsa_proposals_failed_total\\{reason=\"(?:no_leader|transferring|timeout|commit_timeout|leader_changed)\"} (\\S+)");

    private final EtcdNode node;
    private final Metrics metrics;
    private final CallCounts counts;

    private @Nullable TextResponse last;
    private long lastStartNanos;

    public MetricsService(EtcdNode node, Metrics metrics, CallCounts counts) {
        this.node = node;
        this.metrics = metrics;
        this.counts = counts;
    }

    @Override
    public void register(Handlers handlers) {
        handlers.unary(
                Methods.METRICS,
                (request, call) -> node.requireLocally(call, Role.ClusterPermission.VIEW, () -> respond(call)));
    }

    void respond(Call<TextResponse> call) {
        long requestedNanos = System.nanoTime();
        call.runBlocking(() -> scrapeSince(requestedNanos), call::reply);
    }

    /**
     * Returns a scrape of the metrics that started at or after {@code nanos}, reusing the last one if possible.
     * Concurrent calls thus share one scrape, so that a flood of them cannot occupy every core.
     */
    private synchronized TextResponse scrapeSince(long nanos) {
        if (last == null || lastStartNanos - nanos < 0) {
            lastStartNanos = System.nanoTime();
            last = scrape();
        }
        return last;
    }

    private TextResponse scrape() {
        List<String> lines = metrics.scrape(null).text().lines().toList();
        StringBuilder text = new StringBuilder();
        for (Alias alias : ALIASES) {
            text.append("# TYPE " + alias.etcd() + " " + alias.type() + "\n");
            for (String line : lines) {
                if (line.startsWith(alias.balsa())) {
                    String rest = line.substring(alias.balsa().length());
                    if (alias.suffixes().stream()
                            .anyMatch(suffix -> rest.startsWith(suffix + " ") || rest.startsWith(suffix + "{"))) {
                        text.append(alias.etcd() + rest + "\n");
                    }
                }
            }
        }
        double failed = lines.stream()
                .map(FAILED_PROPOSALS::matcher)
                .filter(Matcher::matches)
                .mapToDouble(match -> Double.parseDouble(match.group(1)))
                .sum();
        text.append("# TYPE etcd_server_proposals_failed_total counter\netcd_server_proposals_failed_total " + failed
                + "\n");
        text.append("# TYPE grpc_server_handled_total counter\n");
        counts.forEach((labels, count) -> text.append("grpc_server_handled_total{" + labels + "} " + count + "\n"));
        return TextResponse.newBuilder().setText(text.toString()).build();
    }
}
