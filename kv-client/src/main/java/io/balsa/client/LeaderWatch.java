package io.balsa.client;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Looks after calls whose server has fallen silent: one that was stopped or cut off keeps its connections, so nothing
 * fails, while the others have elected another leader. They are asked, and once one of them says that it leads, the
 * calls stop waiting. A server that is only slow, and still leads, is waited for. Thread-safe.
 */
final class LeaderWatch {
    /** Longer than a commit or a pause for garbage as a rule, shorter than an election. */
    private static final Duration SILENCE = Duration.ofMillis(100);

    private static final Duration EVERY = Duration.ofMillis(25);

    private final Endpoints endpoints;
    private final LeaderSearch search;
    private final Set<Invocation<?>> underWay;
    private final Calls.Guard timer;
    private final AtomicBoolean armed = new AtomicBoolean();
    /** The silent servers for which another leader is being looked for. */
    private final Set<Endpoint> asking = ConcurrentHashMap.newKeySet();

    /** @param underWay the calls, as they come and go */
    LeaderWatch(Endpoints endpoints, LeaderSearch search, Set<Invocation<?>> underWay, Calls.Guard timer) {
        this.endpoints = endpoints;
        this.search = search;
        this.underWay = underWay;
        this.timer = timer;
    }

    /** A call is under way; from now on there is something to look after, until there is none. */
    void callStarted() {
        if (endpoints.areSeveral() && !armed.get() && armed.compareAndSet(false, true)) {
            timer.arm(EVERY, this::look);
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
                waitingSince.merge(waiting.on(), waiting.sinceNanos(), LeaderWatch::earlier);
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
        var unused = search.find().thenAccept(found -> {
            asking.remove(silent);
            Endpoint leader = found.server();
            if (leader != null && found.leads() && !leader.equals(silent)) {
                moveFrom(silent, leader, found.term());
            }
        });
    }

    private void moveFrom(Endpoint silent, Endpoint leader, long term) {
        // Without a new term, the silent endpoint is only another route to the same leader, such as a load balancer.
        boolean led = silent.equals(endpoints.leader()) && term > endpoints.termAt(silent);
        endpoints.failed(silent);
        endpoints.leaderIs(leader);
        // First what was not sent yet: the end of what was sent would send it to the silent server.
        underWay.forEach(call -> call.leaveUnsent(endpoints, silent, leader));
        underWay.forEach(call -> call.leave(endpoints, silent, leader, led));
    }
}
