package io.balsa.cli.cluster;

import io.balsa.base.json.JsonObject;
import io.balsa.base.platform.Daemons;
import io.balsa.cli.support.ClientOptions;
import io.balsa.client.Consistency;
import io.balsa.client.internal.protocol.RequestTarget;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Requests a lock's history from all endpoints, because a server that has restarted knows less than the others. */
public final class LockHistoryQuery {
    /** How long to wait for the other servers once one has responded. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final Comparator<JsonObject> COMPLETENESS = Comparator.<JsonObject>comparingInt(
                    history -> history.objects("holders").size())
            .thenComparingInt(LockHistoryQuery::knownTimes)
            .thenComparing(history -> Instant.parse(history.text("completeSince")), Comparator.reverseOrder());

    private LockHistoryQuery() {}

    /**
     * Returns the most complete response of {@code /v1/lock-history}.
     *
     * @throws IllegalStateException if no server provides one
     */
    public static JsonObject fetch(ClientOptions options, String name) throws IOException, InterruptedException {
        // Followers would redirect a lease read.
        Consistency consistency =
                options.consistency() == Consistency.STALE ? Consistency.STALE : Consistency.LINEARIZABLE;
        List<Response> responses = queryAll(
                options,
                RequestTarget.path("/v1/lock-history")
                        .with("name", (Object) name)
                        .with(consistency)
                        .toString());
        return responses.stream()
                .filter(Response::isOk)
                .map(Response::body)
                .max(
                        consistency == Consistency.STALE
                                ? Comparator.comparingLong(LockHistoryQuery::progress)
                                        .thenComparing(COMPLETENESS)
                                : COMPLETENESS)
                .orElseThrow(() -> new IllegalStateException("no server returned the lock's history: "
                        + responses.stream().map(Response::failure).distinct().collect(Collectors.joining("; "))));
    }

    private static List<Response> queryAll(ClientOptions options, String target)
            throws IOException, InterruptedException {
        BlockingQueue<Response> arriving = new LinkedBlockingQueue<>();
        try (ServerQuery query = new ServerQuery(options)) {
            for (String url : options.endpoints()) {
                Daemons.start(
                        "query " + url, () -> arriving.add(query.get(Survey.normalize(url), target, "completeSince")));
            }
            List<Response> responses = new ArrayList<>();
            long waitNanos = options.timeout().toNanos();
            while (responses.size() < options.endpoints().size()) {
                Response next = arriving.poll(waitNanos, TimeUnit.NANOSECONDS);
                if (next == null) {
                    responses.add(query.timedOut());
                    break;
                }
                responses.add(next);
                waitNanos = next.isOk() ? GRACE_NANOS : waitNanos;
            }
            return responses;
        }
    }

    /** Returns a number that grows with each start and end of a hold, and so is lower on a lagging server. */
    private static long progress(JsonObject history) {
        return history.objects("holders").stream()
                .findFirst()
                .map(newest ->
                        2 * newest.number("fence", 0) + (newest.text("state").equals("held") ? 0 : 1))
                .orElse(0L);
    }

    private static int knownTimes(JsonObject history) {
        return history.objects("holders").stream()
                .mapToInt(hold -> (hold.has("start") ? 1 : 0) + (hold.has("end") ? 1 : 0))
                .sum();
    }
}
