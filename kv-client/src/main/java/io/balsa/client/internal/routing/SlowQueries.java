package io.balsa.client.internal.routing;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.support.Scheduler;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Times out status queries so that they can be sent again, because a paused server may never respond. The oldest query
 * of each server stays open meanwhile, because on a slow link no other would ever finish. Thread-safe.
 */
final class SlowQueries {
    static final Duration TIMEOUT = Duration.ofSeconds(1);

    private static final Duration OVERDUE_MAX = Duration.ofSeconds(30);

    private final Scheduler timer;
    private final Map<Endpoint, HttpTransport.Exchange> overdue = new ConcurrentHashMap<>();

    SlowQueries(Scheduler timer) {
        this.timer = timer;
    }

    /** Keeps the query open if it is the server's first overdue one, and aborts it otherwise. */
    void timedOut(Endpoint server, HttpTransport.Exchange query) {
        if (overdue.putIfAbsent(server, query) != null) {
            query.abort();
            return;
        }
        Runnable disarm = timer.arm(OVERDUE_MAX, query::abort);
        var _ = query.reply().whenComplete((reply, failure) -> {
            disarm.run();
            overdue.remove(server, query);
        });
        query.markOverdue();
    }
}
