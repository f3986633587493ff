package io.balsa.client;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.routing.Endpoints;
import io.balsa.client.internal.routing.LeaderSearch;
import io.balsa.client.internal.support.Scheduler;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Moves calls away from a paused or partitioned leader, whose connections stay open while the others elect a new one. They are asked, and once one of them says that it leads, the
 * calls stop waiting. A server that is only slow, and still leads, is waited for. Thread-safe.
 */
final class LeaderMonitor {
    /** Longer than a commit or a pause for garbage as a rule, shorter than an election. */
    private static final Duration SILENCE = Duration.ofMillis(100);

    private static final Duration EVERY = Duration.ofMillis(25);

    private static final Duration GRACE_MAX = Duration.ofSeconds(2);

    private static final long STALLED_NANOS = Duration.ofSeconds(1).toNanos();

    private final Endpoints endpoints;
    private final LeaderSearch search;
    private final Set<Invocation<?>> underWay;
    private final Scheduler timer;
    private final AtomicBoolean armed = new AtomicBoolean();
    private volatile long armedAtNanos = System.nanoTime();
    /** The silent servers for which another leader is being looked for. */
    private final Set<Endpoint> asking = ConcurrentHashMap.newKeySet();

    /** @param underWay the calls, as they come and go */
    LeaderMonitor(Endpoints endpoints, LeaderSearch search, Set<Invocation<?>> underWay, Scheduler timer) {
        this.endpoints = endpoints;
        this.search = search;
        this.underWay = underWay;
        this.timer = timer;
    }

    /** A call is under way; from now on there is something to look after, until there is none. */
    void callStarted() {
        if (endpoints.areSeveral() && !armed.get() && armed.compareAndSet(false, true)) {
            armedAtNanos = System.nanoTime();
            timer.arm(EVERY, this::look);
        }
    }

    /** Starts again if an internal error has dropped the timer. */
    void resumeIfStalled() {
        if (!underWay.isEmpty() && endpoints.areSeveral() && System.nanoTime() - armedAtNanos > STALLED_NANOS) {
            asking.clear();
            armed.set(false);
            callStarted();
        }
    }

    private void look() {
        armed.set(false);
        if (underWay.isEmpty()) {
            return;
        }
        Map<Endpoint, Long> waitingSince = new HashMap<>();
        for (Invocation<?> call : underWay) {
            Invocation.Waiting waiting = call.waiting(endpoints);
            if (waiting != null) {
                waitingSince.merge(waiting.on(), waiting.sinceNanos(), LeaderMonitor::earlier);
            }
        }
        long now = System.nanoTime();
        waitingSince.forEach((endpoint, since) -> {
            if (now - since > SILENCE.toNanos() && endpoints.silentNanos(endpoint, now) > SILENCE.toNanos()) {
                lookForAnother(endpoint);
            }
        });
        callStarted();
    }

    private static long earlier(long one, long other) {
        return one - other < 0 ? one : other;
    }

    private void lookForAnother(Endpoint silent) {
        if (!asking.add(silent)) {
            return;
        }
        try {
            TimeLimit grace = new TimeLimit(gracePeriod(silent));
            var unused = search.find().thenAccept(found -> {
                asking.remove(silent);
                Endpoint leader = found.server();
                if (leader != null && found.leads() && !leader.equals(silent)) {
                    moveFrom(silent, leader, found.term(), grace);
                }
            });
        } catch (RuntimeException | Error failure) {
            asking.remove(silent);
            throw failure;
        }
    }

    /**
     * Returns how long the server has to respond to the leader search. If it led a moment ago, this is shorter than an election and so
     * does not delay a failover. The longer the client was idle, the more likely the server is now a healthy follower.
     */
    private Duration gracePeriod(Endpoint silent) {
        long nanos = Math.max(SILENCE.toNanos(), endpoints.silentNanos(silent, System.nanoTime()) / 2);
        return TimeLimit.min(Duration.ofNanos(nanos), GRACE_MAX);
    }

    private void moveFrom(Endpoint silent, Endpoint leader, long term, TimeLimit grace) {
        boolean led = silent.equals(endpoints.leader());
        endpoints.failed(silent);
        endpoints.leaderIs(leader);
        // First what was not sent yet: the end of what was sent would send it to the silent server.
        underWay.forEach(call -> call.leaveUnsent(endpoints, silent, leader));
        underWay.forEach(call -> call.leave(endpoints, silent, leader, false));
        if (led) {
            timer.arm(grace.left(), () -> {
                // An endpoint that knows the leader's term forwards to it, and will report the outcome of a write.
                if (term > endpoints.termAt(silent)) {
                    underWay.forEach(call -> call.leave(endpoints, silent, leader, true));
                }
            });
        }
    }
}
