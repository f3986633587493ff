package io.balsa.client.internal.routing;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.ServerReport;
import io.balsa.client.internal.support.Scheduler;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Keeps {@link Endpoints} up to date with the cluster's members, in the background. An advertised address is added only
 * after it has responded with this cluster's ID and UUID, so calls do not wait for addresses on another network.
 * Thread-safe.
 */
public final class MemberDiscovery {
    private static final Duration FIRST_DELAY = Duration.ofSeconds(1);
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    /** The time without progress after which a member refresh is assumed to have died of an internal error. */
    private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Duration REQUEST_MAX = Duration.ofSeconds(3);
    private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final long PAUSE_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /** The time of the last probe of an unusable address, and the delay before the next one. */
    private record Probe(long atNanos, long pauseNanos) {}

    private final Endpoints endpoints;
    private final HttpTransport authenticated;
    private final HttpTransport anonymous;
    private final RetryPacer pacer;
    private final Scheduler timer;
    private final BooleanSupplier isWaitingForLock;
    private final AtomicBoolean refreshing = new AtomicBoolean();
    private final Map<Endpoint, Probe> probes = new ConcurrentHashMap<>();
    private volatile long notBeforeNanos;
    private volatile long queriedAtNanos;
    private volatile long dueNanos;
    private volatile boolean started;

    public MemberDiscovery(
            Endpoints endpoints,
            HttpTransport authenticated,
            HttpTransport anonymous,
            RetryPacer pacer,
            Scheduler timer,
            BooleanSupplier isWaitingForLock) {
        this.pacer = pacer;
        this.isWaitingForLock = isWaitingForLock;
        this.endpoints = endpoints;
        this.authenticated = authenticated;
        this.anonymous = anonymous;
        this.timer = timer;
        this.notBeforeNanos = timer.nanoTime();
        this.queriedAtNanos = notBeforeNanos;
    }

    /** Enables the periodic refresh if discovery is on. Further calls have no effect. */
    public void start() {
        if (!started && endpoints.learns()) {
            dueNanos = timer.nanoTime() + FIRST_DELAY.toNanos();
            started = true;
        }
    }

    /** Schedules a refresh if one is due, without blocking. Must be called periodically. */
    public void refreshIfDue() {
        long now = timer.nanoTime();
        // In an outage, the poll tries every server, and the pacer's turns notice the recovery anyway.
        if (started && now - dueNanos >= (pacer.isBackingOff() ? 3 * INTERVAL.toNanos() : 0)) {
            dueNanos = now + INTERVAL.toNanos();
            if (now - queriedAtNanos > STALLED_NANOS) {
                refreshing.set(false);
            }
            timer.arm(Duration.ZERO, this::refresh);
        }
    }

    /** Checks whether the leader can be reached directly, unless that was tried recently. */
    public void verifySoon(Endpoint leader) {
        if (isDue(leader)) {
            refresh();
        }
    }

    private boolean isDue(Endpoint member) {
        Probe last = probes.get(member);
        return last == null || timer.nanoTime() - last.atNanos() > last.pauseNanos();
    }

    private void refresh() {
        if (timer.nanoTime() - notBeforeNanos >= 0 && refreshing.compareAndSet(false, true)) {
            notBeforeNanos = timer.nanoTime() + PAUSE_NANOS_MIN;
            dueNanos = timer.nanoTime() + INTERVAL.toNanos();
            queryNext(new HashSet<>());
        }
    }

    /** Queries the servers in turn until one knows a leader, and thus has a recent member list. */
    private void queryNext(Set<Endpoint> tried) {
        Endpoint server = endpoints.choose(true, tried);
        if (server == null || !endpoints.all().contains(server)) {
            refreshing.set(false);
            return;
        }
        tried.add(server);
        queriedAtNanos = timer.nanoTime();
        get(authenticated, server, ServerReport.STATUS, report -> {
            Set<Endpoint> members = Objects.requireNonNullElse(report.members(), Set.of());
            members.forEach(member -> probe(member, report.clusterId()));
            if (report.isDenied()) {
                // Back off, because each denied request adds an entry to the server's audit log.
                notBeforeNanos = timer.nanoTime() + PAUSE_NANOS_MAX;
            } else if (report.status() == null || report.status().leader() == null) {
                queryNext(tried);
                return;
            } else if (report.members() != null) {
                endpoints.retain(members);
                probes.keySet().retainAll(members);
            }
            refreshing.set(false);
        });
    }

    private void probe(Endpoint member, String clusterId) {
        if (endpoints.isUsable(member) || !endpoints.mayUse(member) || !isDue(member)) {
            return;
        }
        long now = timer.nanoTime();
        probes.compute(
                member,
                (key, last) -> new Probe(
                        now, last == null ? PAUSE_NANOS_MIN : Math.min(PAUSE_NANOS_MAX, 2 * last.pauseNanos())));
        get(anonymous, member, ServerReport.VERSION, report -> {
            if (report.isOfCluster(clusterId)) {
                probes.remove(member);
                pacer.responded(member, timer.nanoTime() - now);
                endpoints.recordResponse(member);
                endpoints.add(member);
            } else {
                endpoints.recordFailure(member);
            }
        });
    }

    private void get(
            HttpTransport transport, Endpoint server, HttpTransport.Request request, Consumer<ServerReport> then) {
        Cluster cluster = endpoints.cluster();
        // Asking the leader keeps a connection open for the next write. A client that waits for a lock rarely writes,
        // and
        // saves that connection by using the one of its renewals.
        HttpTransport.Exchange exchange = isWaitingForLock.getAsBoolean() && server.equals(endpoints.leader())
                ? transport.openUrgent(server, request.expecting(cluster))
                : transport.open(server, request.expecting(cluster));
        Runnable disarm = timer.arm(REQUEST_MAX, exchange::abort);
        var _ = exchange.reply().whenComplete((reply, failure) -> {
            disarm.run();
            ServerReport report = ServerReport.of(reply);
            cluster.features().record(report);
            then.accept(report);
        });
        exchange.start();
    }
}
