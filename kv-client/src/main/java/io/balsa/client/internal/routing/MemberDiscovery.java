package io.balsa.client.internal.routing;

import com.fasterxml.jackson.core.JsonParser;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Problem;
import io.balsa.client.internal.protocol.RequestTarget;
import io.balsa.client.internal.protocol.Responses;
import io.balsa.client.internal.support.Scheduler;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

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
    private final Scheduler timer;
    private final AtomicBoolean refreshing = new AtomicBoolean();
    private final Map<Endpoint, Probe> probes = new ConcurrentHashMap<>();
    private volatile long notBeforeNanos;
    private volatile long queriedAtNanos;
    private volatile long dueNanos;
    private volatile boolean started;

    public MemberDiscovery(Endpoints endpoints, HttpTransport authenticated, HttpTransport anonymous, Scheduler timer) {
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
        if (started && now - dueNanos >= 0) {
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
        get(authenticated, server, "/v1/status", view -> {
            view.members.forEach(member -> probe(member, view.clusterId));
            if (view.isDenied) {
                // Back off, because each denied request adds an entry to the server's audit log.
                notBeforeNanos = timer.nanoTime() + PAUSE_NANOS_MAX;
            } else if (!view.hasLeader) {
                queryNext(tried);
                return;
            } else if (view.listsMembers) {
                endpoints.retain(view.members);
                probes.keySet().retainAll(view.members);
            }
            refreshing.set(false);
        });
    }

    private void probe(Endpoint member, String clusterId) {
        if (endpoints.isUsable(member) || !endpoints.mayUse(member) || !isDue(member)) {
            return;
        }
        probes.compute(
                member,
                (key, last) -> new Probe(
                        timer.nanoTime(),
                        last == null ? PAUSE_NANOS_MIN : Math.min(PAUSE_NANOS_MAX, 2 * last.pauseNanos())));
        get(anonymous, member, "/version", view -> {
            if (!clusterId.isEmpty() && view.clusterId.equals(clusterId)) {
                probes.remove(member);
                endpoints.recordResponse(member);
                endpoints.add(member);
            } else {
                endpoints.unresponsive(member);
            }
        });
    }

    private void get(HttpTransport transport, Endpoint server, String path, Consumer<View> then) {
        Cluster cluster = endpoints.cluster();
        HttpTransport.Exchange exchange = transport.open(
                server, Operation.getRequest(RequestTarget.path(path)).expecting(cluster));
        Runnable disarm = timer.arm(REQUEST_MAX, exchange::abort);
        var unused = exchange.reply().whenComplete((reply, failure) -> {
            disarm.run();
            if (reply != null && reply.writeSince() >= 0) {
                cluster.sessions().recordStatus(reply);
            }
            then.accept(View.of(reply));
        });
        exchange.start();
    }

    /** One server's view of the cluster's members and leader; empty if the server did not respond. */
    private static final class View {
        final Set<Endpoint> members = new HashSet<>();
        String clusterId = "";
        boolean hasLeader;
        /** Whether the response lists all members. Older servers name only the leader. */
        boolean listsMembers;

        boolean isDenied;

        static View of(HttpTransport.@Nullable Reply reply) {
            View view = new View();
            try {
                if (reply != null && reply.status() == 200) {
                    Responses.object(reply, view::read);
                } else if (reply != null) {
                    view.isDenied = Problem.isDenial(Problem.read(reply.body()).code());
                }
                return view;
            } catch (IOException malformed) {
                return new View();
            }
        }

        private void read(String name, JsonParser json) throws IOException {
            switch (name) {
                case "clusterId" -> clusterId = json.getValueAsString("");
                case "leader" -> hasLeader = json.getValueAsString() != null;
                case "leaderUrl" -> add(json.getValueAsString(""));
                case "memberUrls" -> {
                    listsMembers = true;
                    Responses.array(json, JsonParser::getText).forEach(this::add);
                }
                default -> json.skipChildren();
            }
        }

        private void add(String url) {
            Endpoint member = Endpoint.ofLocation(url);
            if (member != null) {
                members.add(member);
            }
        }
    }
}
