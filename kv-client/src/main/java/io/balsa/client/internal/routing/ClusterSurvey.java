package io.balsa.client.internal.routing;

import io.balsa.client.BalsaClient;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.ExpectedCluster;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.RequestTarget;
import io.balsa.client.internal.protocol.Responses;
import io.balsa.client.internal.support.OneLine;
import io.balsa.client.internal.support.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the client's cluster was replaced, after a configured endpoint has named another one. It queries all
 * known servers. The client follows if none of them has its cluster and the configured ones agree on another. Thread-safe.
 */
public final class ClusterSurvey {
    private static final Duration REQUEST_MAX = Duration.ofSeconds(2);
    private static final long PAUSE_NANOS = Duration.ofMillis(500).toNanos();

    /** After this time, a survey is assumed to have died of an internal error. */
    private static final long STALLED_NANOS = Duration.ofSeconds(10).toNanos();

    /** Stands for the UUID of a server that reports none, and so may belong to the client's cluster. */
    private static final String OLDER_RELEASE = "unknown (an older release)";

    private final Endpoints endpoints;
    private final HttpTransport anonymous;
    private final Scheduler timer;
    private final Runnable onReplaced;

    // Guarded by this.
    private long notBeforeNanos;
    private String lastWarning = "";

    /** Creates a survey that runs {@code onReplaced} after each switch to another cluster. That must not block. */
    public ClusterSurvey(Endpoints endpoints, HttpTransport anonymous, Scheduler timer, Runnable onReplaced) {
        this.endpoints = endpoints;
        this.anonymous = anonymous;
        this.timer = timer;
        this.onReplaced = onReplaced;
        this.notBeforeNanos = timer.nanoTime();
    }

    /** Starts a survey in the background, unless one is running or has just ended. */
    public synchronized void startIfDue() {
        if (timer.nanoTime() - notBeforeNanos >= 0) {
            notBeforeNanos = timer.nanoTime() + STALLED_NANOS;
            timer.arm(Duration.ZERO, () -> new Round().start());
        }
    }

    private synchronized void ended(String warning) {
        notBeforeNanos = timer.nanoTime() + PAUSE_NANOS;
        if (!warning.isEmpty() && !warning.equals(lastWarning)) {
            lastWarning = warning;
            Logger.getLogger(BalsaClient.class.getName()).warning(warning);
        }
    }

    /** One query of each server. Its requests expect no particular cluster, and record the one that responds. */
    private final class Round implements ExpectedCluster {
        private final Cluster own = endpoints.cluster();
        private final List<Endpoint> servers = endpoints.all();
        private final Map<Endpoint, String> uuids = new ConcurrentHashMap<>();
        private final AtomicInteger pending = new AtomicInteger(servers.size());

        @Override
        public String uuid() {
            return "";
        }

        @Override
        public @Nullable String check(Endpoint server, String actualUuid, boolean hasLeader) {
            uuids.put(server, actualUuid);
            return null;
        }

        void start() {
            HttpTransport.Request request =
                    Operation.getRequest(RequestTarget.path("/version")).expecting(this);
            for (Endpoint server : servers) {
                HttpTransport.Exchange exchange = anonymous.openUrgent(server, request);
                Runnable disarm = timer.arm(REQUEST_MAX, exchange::abort);
                var unused = exchange.reply().whenComplete((reply, failure) -> {
                    disarm.run();
                    if (reply != null && reply.status() == 200 && Responses.isJson(reply)) {
                        uuids.putIfAbsent(server, OLDER_RELEASE);
                    }
                    if (pending.decrementAndGet() == 0) {
                        decide();
                    }
                });
                exchange.start();
            }
        }

        private void decide() {
            uuids.values().removeIf(NONE::equals);
            List<String> others = uuids.entrySet().stream()
                    .filter(entry -> endpoints.isConfigured(entry.getKey()))
                    .map(Map.Entry::getValue)
                    .filter(uuid -> !mayBeOwn(uuid))
                    .distinct()
                    .toList();
            // The first server to respond may be a leftover of a recovered cluster, which will never have a leader.
            boolean isStillServed = own.hasServed() && uuids.values().stream().anyMatch(this::mayBeOwn);
            if (others.isEmpty() || own.isReplaced()) {
                ended("");
            } else if (isStillServed || others.size() > 1) {
                ended("the endpoints belong to different clusters, and this client uses only " + own.uuid() + ": "
                        + describe());
            } else if (!endpoints.followsReplacement() && own.hasServed()) {
                own.declineReplacement("cluster " + own.uuid() + " was replaced: " + describe());
                ended("");
            } else {
                ended("cluster " + own.uuid() + " was replaced: " + describe() + ". This client continues with the new"
                        + " cluster; its leases and locks are lost, and its watches and caches are reset");
                endpoints.replaceCluster(others.get(0));
                onReplaced.run();
            }
        }

        private boolean mayBeOwn(String uuid) {
            return uuid.equals(own.uuid()) || uuid.equals(OLDER_RELEASE);
        }

        private String describe() {
            return servers.stream()
                    .filter(uuids::containsKey)
                    .map(server -> server + " serves " + OneLine.of(uuids.getOrDefault(server, "")))
                    .collect(Collectors.joining(", "));
        }
    }
}
