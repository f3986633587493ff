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
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Requests lock history from all endpoints, because a server that has restarted knows less than the others. */
public final class LockHistoryQuery {
    /** How long to wait for the other servers once one has responded. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final String REQUIRED_FIELD = "completeSince";

    private static final Comparator<JsonObject> COMPLETENESS = Comparator.<JsonObject>comparingInt(
                    history -> history.objects("holders").size())
            .thenComparingInt(LockHistoryQuery::knownTimes)
            .thenComparing(history -> Instant.parse(history.text("completeSince")), Comparator.reverseOrder());

    private LockHistoryQuery() {}

    /** One server's response. */
    private record Page(String url, Response response) {}

    /**
     * Returns the most complete history of one lock.
     *
     * @throws IllegalStateException if no server provides one
     */
    public static JsonObject fetch(ClientOptions options, String name) throws IOException, InterruptedException {
        Comparator<JsonObject> order = options.consistency() == Consistency.STALE
                ? Comparator.comparingLong(LockHistoryQuery::progress).thenComparing(COMPLETENESS)
                : COMPLETENESS;
        try (ServerQuery query = new ServerQuery(options)) {
            String target = target(options, "name", name).toString();
            return best(queryAll(query, options, target), order).response.body();
        }
    }

    /**
     * Returns the pages of the most complete history of a prefix, until they have at least {@code holders} entries. All are
     * from one server, because its cursors contain times of its own clock.
     *
     * @param until the time at which the history begins, or null for now
     * @throws IllegalStateException if no server provides them
     */
    public static List<JsonObject> fetchPrefix(
            ClientOptions options, String prefix, @Nullable Instant until, int holders)
            throws IOException, InterruptedException {
        Function<@Nullable String, String> target = cursor -> target(options, "prefix", prefix)
                .with("until", until)
                .with("cursor", (Object) cursor)
                .toString();
        try (ServerQuery query = new ServerQuery(options)) {
            Page first = best(
                    queryAll(query, options, target.apply(null)),
                    Comparator.comparingLong(page -> page.number("knownTimes", 0)));
            List<JsonObject> pages = new ArrayList<>(List.of(first.response.body()));
            int count = pages.getLast().objects("holders").size();
            while (count < holders && pages.getLast().has("cursor")) {
                Response next =
                        query.get(first.url, target.apply(pages.getLast().text("cursor")), REQUIRED_FIELD);
                if (!next.isOk()) {
                    throw new IllegalStateException("cannot read the rest of the lock history: " + next.failure());
                }
                pages.add(next.body());
                count += next.body().objects("holders").size();
            }
            return pages;
        }
    }

    private static RequestTarget target(ClientOptions options, String parameter, String value) {
        // Followers would redirect a lease read.
        Consistency consistency =
                options.consistency() == Consistency.STALE ? Consistency.STALE : Consistency.LINEARIZABLE;
        return RequestTarget.path("/v1/lock-history")
                .with(parameter, (Object) value)
                .with(consistency);
    }

    private static Page best(List<Page> pages, Comparator<JsonObject> order) {
        return pages.stream()
                .filter(page -> page.response.isOk())
                .max(Comparator.comparing(page -> page.response.body(), order))
                .orElseThrow(() -> new IllegalStateException("no server returned the lock's history: "
                        + pages.stream()
                                .map(page -> page.response.failure())
                                .distinct()
                                .collect(Collectors.joining("; "))));
    }

    private static List<Page> queryAll(ServerQuery query, ClientOptions options, String target)
            throws InterruptedException {
        BlockingQueue<Page> arriving = new LinkedBlockingQueue<>();
        for (String endpoint : options.endpoints()) {
            String url = Survey.normalize(endpoint);
            Daemons.start("query " + url, () -> arriving.add(new Page(url, query.get(url, target, REQUIRED_FIELD))));
        }
        List<Page> pages = new ArrayList<>();
        long waitNanos = options.timeout().toNanos();
        while (pages.size() < options.endpoints().size()) {
            Page next = arriving.poll(waitNanos, TimeUnit.NANOSECONDS);
            if (next == null) {
                pages.add(new Page("", query.timedOut()));
                break;
            }
            pages.add(next);
            waitNanos = next.response.isOk() ? GRACE_NANOS : waitNanos;
        }
        return pages;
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
