package io.balsa.port.http.cluster;

import io.balsa.base.json.JsonObject;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.port.http.cluster.RemoteServers.Result;
import io.balsa.port.http.server.Exchange;
import io.balsa.raft.Member;
import io.balsa.raft.NodeId;
import io.balsa.report.health.ClusterHealth;
import io.balsa.report.health.HealthCheck;
import io.balsa.report.health.Observations;
import io.balsa.report.health.Speed;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the reports of all members for a {@link HealthCheck}. Concurrent requests share one round of queries, so the
 * load on the other servers does not grow with the number of clients. Confined to one event loop.
 */
public final class HealthProbe {
    /** The timeout for other servers' reports. It is short, so that a hung server does not delay {@code /v1/cluster}. */
    private static final long WAIT_MILLIS = 500;

    private final Node node;
    private final RemoteServers remoteServers;
    private final ServerJson serverJson;

    private @Nullable Round latest;

    public HealthProbe(Node node, RemoteServers remoteServers, ServerJson serverJson) {
        this.node = node;
        this.remoteServers = remoteServers;
        this.serverJson = serverJson;
    }

    /** Computes the health and passes it to {@code next} on the event loop, with the status that it is based on. */
    void check(Exchange exchange, BiConsumer<NodeStatus, ClusterHealth> next) {
        Round round = latest == null || latest.ended.isDone() ? new Round() : latest;
        latest = round;
        exchange.delegate();
        var _ = round.ended.thenRun(() -> exchange.resume(() -> {
            NodeStatus status = node.status();
            next.accept(status, HealthCheck.of(round.observations(status), Instant.now()));
        }));
    }

    private static boolean isDelayed(JsonObject report) {
        Speed speed = Speed.read(report.object("status"));
        return speed != null && !speed.isFast();
    }

    private final class Round {
        private final Map<NodeId, CompletableFuture<Result>> pending = new HashMap<>();
        private final Map<String, Observations.Report> reports = new HashMap<>();
        private final Map<String, String> failures = new HashMap<>();
        private final List<CompletableFuture<List<Observations.Duplicate>>> rejections = new ArrayList<>();
        private final Map<String, Long> stalledMillis = new HashMap<>();
        private final CompletableFuture<Void> ended;
        private boolean isCollected;

        Round() {
            NodeStatus status = node.status();
            Result late = new Result.Unreachable("timed out after " + WAIT_MILLIS + " ms");
            for (Member member : status.membership().members()) {
                if (!member.id().equals(status.id())) {
                    CompletableFuture<Result> result = new CompletableFuture<>();
                    pending.put(member.id(), result.completeOnTimeout(late, WAIT_MILLIS, TimeUnit.MILLISECONDS));
                    remoteServers.requestReport(member.id(), result::complete);
                    CompletableFuture<List<Observations.Duplicate>> found = new CompletableFuture<>();
                    rejections.add(found.completeOnTimeout(List.of(), WAIT_MILLIS, TimeUnit.MILLISECONDS));
                    remoteServers.requestDuplicates(member.id(), found::complete);
                }
            }
            ended = CompletableFuture.allOf(Stream.concat(pending.values().stream(), rejections.stream())
                    .toArray(CompletableFuture<?>[]::new));
        }

        Observations observations(NodeStatus status) {
            if (!isCollected) {
                isCollected = true;
                JsonObject own = JsonObject.parse(serverJson.report());
                add(status.id(), own);
                pending.forEach((id, result) -> collect(id, result.join(), isDelayed(own)));
            }
            List<Observations.Member> members = status.membership().members().stream()
                    .map(member -> new Observations.Member(
                            member.id().toString(),
                            member.isVoter(),
                            member.role() == Member.Role.JOINING,
                            member.directoryId(),
                            member.address()))
                    .toList();
            List<Observations.Duplicate> duplicates = new ArrayList<>(remoteServers.duplicates());
            rejections.forEach(found -> duplicates.addAll(found.join()));
            return new Observations(status.id().toString(), members, reports, failures, stalledMillis, duplicates);
        }

        private void collect(NodeId id, Result result, boolean isObserverDelayed) {
            if (result instanceof Result.Reported reported) {
                add(id, JsonObject.parse(reported.json()));
                return;
            }
            long stalled = remoteServers.stalledMillisOf(id);
            JsonObject recent = remoteServers.recentReport(id);
            if (stalled > 0) {
                stalledMillis.put(id.toString(), stalled);
            } else if (recent.has("status") && (isObserverDelayed || isDelayed(recent))) {
                add(id, recent); // The request and its response wait for the flushes of both servers.
            } else {
                failures.put(id.toString(), ((Result.Unreachable) result).reason());
            }
        }

        private void add(NodeId id, JsonObject report) {
            if (report.has("status")) {
                reports.put(
                        id.toString(), new Observations.Report(report.object("status"), report.objects("followers")));
            } else {
                failures.put(id.toString(), "its report is malformed");
            }
        }
    }
}
