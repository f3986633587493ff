package io.balsa.client.internal.routing;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.ServerReport;
import io.balsa.client.internal.protocol.StatusResponses;
import io.balsa.client.internal.protocol.Topology;
import io.balsa.client.internal.support.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Passes the leader and the members that the servers announce to {@link Endpoints}. An advertised address is added only
 * after it has responded with this cluster's ID and UUID, so calls do not wait for addresses on another network.
 * Thread-safe.
 */
public final class MemberDiscovery {
    /** A program that ends sooner spends no time on discovery. */
    private static final Duration FIRST_DELAY = Duration.ofSeconds(1);

    private static final Duration REQUEST_MAX = Duration.ofSeconds(3);
    private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final long PAUSE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** The time of the last probe of an unusable address, and the delay before the next one. */
    private record Probe(long atNanos, long pauseNanos) {}

    private record Announcement(Cluster cluster, Endpoint source, String json) {}

    private final Endpoints endpoints;
    private final HttpTransport anonymous;
    private final Scheduler timer;

    // Guarded by this.
    private final Map<Endpoint, Probe> probes = new HashMap<>();
    private @Nullable Announcement unread;
    private @Nullable Topology latest;
    private @Nullable Cluster described;
    private boolean hasStarted;
    private boolean isScheduled;

    public MemberDiscovery(Endpoints endpoints, HttpTransport anonymous, Scheduler timer) {
        this.endpoints = endpoints;
        this.anonymous = anonymous;
        this.timer = timer;
    }

    /** Takes the text of a response's header or of a watch event. */
    public synchronized void announced(Cluster cluster, Endpoint source, String json) {
        unread = new Announcement(cluster, source, json);
        schedule();
    }

    /** Takes what a status has shown. */
    public synchronized void learned(Cluster cluster, Topology topology) {
        record(cluster, topology);
        schedule();
    }

    /** Checks whether a member can be reached directly, unless that is known or was tried recently. */
    public void verifySoon(Endpoint member) {
        if (!endpoints.isUsable(member) && isDue(member)) {
            timer.arm(Duration.ZERO, () -> {
                readAnnouncement();
                probe(member);
            });
        }
    }

    // Guarded by this.
    private void schedule() {
        if (!isScheduled) {
            timer.arm(hasStarted ? Duration.ZERO : FIRST_DELAY, this::update);
            isScheduled = true;
        }
    }

    // Guarded by this.
    private void record(Cluster cluster, Topology topology) {
        if (!cluster.isReplaced() && !endpoints.isOutdated(topology.term())) {
            latest = topology;
            described = cluster;
            cluster.features().recordMembers(topology.members());
        }
    }

    private synchronized void readAnnouncement() {
        Announcement next = unread;
        unread = null;
        if (next == null || next.cluster.isReplaced()) {
            return;
        }
        try {
            Topology topology = StatusResponses.topology(next.json);
            if (topology.term() >= endpoints.termAt(next.source)) {
                endpoints.recordTerm(next.source, topology.term());
                endpoints.leaderAnnouncedBy(next.source, topology.leaderUrl());
                record(next.cluster, topology);
            }
        } catch (IOException malformed) {
            // A proxy has changed it, so the client keeps the servers that it has.
        }
    }

    private synchronized @Nullable Topology current() {
        return described == null || described.isReplaced() ? null : latest;
    }

    private synchronized void update() {
        hasStarted = true;
        isScheduled = false;
        readAnnouncement();
        Topology topology = current();
        if (topology != null) {
            endpoints.retain(topology.members());
            probes.keySet().retainAll(topology.members());
            topology.members().forEach(this::probeIfUnknown);
        }
    }

    private void probeIfUnknown(Endpoint member) {
        if (!endpoints.all().contains(member)) {
            probe(member);
        }
    }

    private synchronized boolean isDue(Endpoint member) {
        Probe last = probes.get(member);
        return last == null || timer.nanoTime() - last.atNanos() >= last.pauseNanos();
    }

    private synchronized void probe(Endpoint member) {
        Topology topology = current();
        boolean isMember = topology != null && topology.members().contains(member);
        if (topology == null
                || !isMember
                || endpoints.isUsable(member)
                || !endpoints.mayUse(member)
                || !isDue(member)) {
            return;
        }
        Probe last = probes.get(member);
        long pauseNanos = last == null ? PAUSE_NANOS_MIN : Math.min(PAUSE_NANOS_MAX, 2 * last.pauseNanos());
        probes.put(member, new Probe(timer.nanoTime(), pauseNanos));
        // The connection is closed, because most clients never send anything else to most members.
        HttpTransport.Exchange exchange = anonymous.open(
                member, ServerReport.VERSION.with(Map.of("Connection", "close")).expecting(described));
        Runnable disarm = timer.arm(REQUEST_MAX, exchange::abort);
        var _ = exchange.reply().whenComplete((reply, _) -> {
            disarm.run();
            if (ServerReport.of(reply).isOfCluster(topology.clusterId())) {
                verified(member);
            } else {
                endpoints.recordFailure(member);
                timer.arm(Duration.ofNanos(pauseNanos), () -> probeIfUnknown(member));
            }
        });
        exchange.start();
    }

    private synchronized void verified(Endpoint member) {
        probes.remove(member);
        endpoints.recordResponse(member);
        endpoints.add(member);
    }
}
