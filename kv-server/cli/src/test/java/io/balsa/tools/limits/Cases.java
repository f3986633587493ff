package io.balsa.tools.limits;

import static io.balsa.tools.limits.Case.Kind.LARGE_RESPONSE;
import static io.balsa.tools.limits.Case.Kind.STREAM;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.port.http.batch.BinaryBodies;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The most expensive request of each route, and requests just past the limits. {@code LimitsCoverageTest} fails for a missing route. */
public final class Cases {
    static final int VALUE_BYTES = 1 << 20;

    /** Enough values to exceed a server's heap. */
    static final int LARGE_VALUES = 300;

    static final String VALUE = "v".repeat(VALUE_BYTES);
    static final String LOCK_BODY = "{\"ttl\":\"1h\",\"value\":\"" + "h".repeat(1_024) + "\"}";

    private static final String KEY = "/v1/kv/{key}";
    private static final String TOO_LARGE = "413 \\w+";

    private static final String LONGEST_KEY = "%6B".repeat(4_096);

    private Cases() {}

    /** Returns the routes that have at least one case. */
    public static Set<String> routes() {
        return Stream.concat(all(1).stream(), withHistory(() -> 1).stream())
                .map(Case::route)
                .collect(Collectors.toSet());
    }

    /** @param lease the ID of a lease with 10,000 keys */
    static List<Case> all(long lease) {
        return Stream.of(
                        reads(),
                        watches(),
                        writes(),
                        leasesAndLocks(lease),
                        administration(),
                        pastTheLimits(),
                        deletes(lease))
                .flatMap(List::stream)
                .toList();
    }

    static String large(int client) {
        return "large/" + client % LARGE_VALUES;
    }

    static String array(int count, IntFunction<String> element) {
        return IntStream.range(0, count).mapToObj(element).collect(Collectors.joining(",", "[", "]"));
    }

    static String batch(int count, IntFunction<String> operation) {
        return "{\"operations\":" + array(count, operation) + "}";
    }

    private static String batchOfGets(int count) {
        return batch(count, i -> "{\"op\":\"get\",\"key\":\"" + large(i) + "\"}");
    }

    private static Case binaryPuts(String name, int count) {
        byte[] value = new byte[1_400];
        List<byte[]> puts = IntStream.range(0, count)
                .mapToObj(i -> BinaryBodies.operation("op", "put", "key", "batch/" + i, "value", value))
                .toList();
        return Case.of("POST /v1/batch", name, "/v1/batch")
                .withBinaryBody(BinaryBodies.CONTENT_TYPE, BinaryBodies.batch(puts));
    }

    private static String txnOfGets(int count) {
        return "{\"then\":" + array(count, i -> "{\"get\":{\"key\":\"" + large(i) + "\"}}") + "}";
    }

    private static List<Case> reads() {
        return List.of(
                Case.of("GET " + KEY, "one value", "/v1/kv/large/0").as(LARGE_RESPONSE),
                Case.of("GET " + KEY, "different values", client -> "/v1/kv/" + large(client))
                        .as(LARGE_RESPONSE),
                Case.of("GET " + KEY, "6 MiB of escapes", "/v1/kv/zeros?consistency=stale")
                        .as(LARGE_RESPONSE),
                Case.of("GET /v1/kv", "values", client -> "/v1/kv?prefix=large/&limit=1000&start=" + large(client))
                        .as(LARGE_RESPONSE),
                Case.of("GET /v1/kv", "keys only", "/v1/kv?prefix=large/&limit=1000&keys"),
                Case.of(
                        "GET /v1/kv",
                        "longest bounds",
                        "/v1/kv?prefix=" + LONGEST_KEY + "&start=" + LONGEST_KEY + "&end=" + LONGEST_KEY),
                Case.of("GET /v1/kv", "count of 100,000", "/v1/kv?count"),
                Case.of("POST /v1/batch", "1,024 gets", "/v1/batch")
                        .withBody(batchOfGets(1_024))
                        .as(LARGE_RESPONSE),
                Case.of("GET /v1/snapshot", "", "/v1/snapshot").as(LARGE_RESPONSE));
    }

    private static List<Case> watches() {
        Consumer<BalsaClient> put = client -> client.put("watched", VALUE, CallOption.exactlyOnce());
        return List.of(
                Case.of("GET /v1/watch", "one event", "/v1/watch?key=watched")
                        .as(STREAM)
                        .triggeredBy(put),
                Case.of("GET /v1/watch", "long poll", "/v1/watch?key=watched&wait=10s")
                        .as(LARGE_RESPONSE)
                        .triggeredBy(put),
                Case.of("GET /v1/watch", "different initial values", client -> "/v1/watch?initial&key=" + large(client))
                        .as(STREAM)
                        .expecting("200|200 disconnected"));
    }

    private static List<Case> writes() {
        return List.of(
                Case.of("PUT " + KEY, "with prev", client -> "/v1/kv/" + large(client) + "?prev")
                        .withBody(VALUE)
                        .as(LARGE_RESPONSE),
                Case.of("PUT " + KEY, "longest key", "/v1/kv/" + LONGEST_KEY).withBody("v"),
                Case.of("POST " + KEY, "", "/v1/kv/queue/?ttl=2s").withBody(VALUE),
                Case.of("POST /v1/batch", "1,024 puts", "/v1/batch")
                        .withBody(batch(
                                1_024,
                                i -> "{\"op\":\"put\",\"key\":\"batch/" + i + "\",\"value\":\"" + "v".repeat(1_400)
                                        + "\"}")),
                binaryPuts("1,024 binary puts", 1_024),
                Case.of("POST /v1/batch", "1,024 failing conditions", "/v1/batch")
                        .withBody(batch(
                                1_024, i -> "{\"op\":\"delete\",\"key\":\"" + large(i) + "\",\"ifMatch\":999999999}")),
                Case.of("POST /v1/txn", "get", "/v1/txn").withBody(txnOfGets(1)).as(LARGE_RESPONSE),
                Case.of("POST /v1/txn", "128 conditions", "/v1/txn")
                        .withBody("{\"if\":" + array(128, i -> "{\"key\":\"" + large(i) + "\",\"exists\":true}")
                                + ",\"then\":[{\"incr\":{\"key\":\"n\"}}]}"));
    }

    private static List<Case> leasesAndLocks(long lease) {
        return List.of(
                Case.of("POST /v1/leases", "", "/v1/leases").withBody("{\"ttl\":\"2s\"}"),
                Case.of("GET /v1/leases", "1,000 leases", "/v1/leases?limit=1000")
                        .as(LARGE_RESPONSE),
                Case.of("GET /v1/leases/{id}", "", "/v1/leases/" + lease),
                Case.of("POST /v1/leases/{id}/keepalive", "", "/v1/leases/" + lease + "/keepalive"),
                Case.of("POST /v1/locks/{name}", "one queue", "/v1/locks/crowded?queue")
                        .withBody(LOCK_BODY),
                Case.of("POST /v1/locks/{name}", "different locks", client -> "/v1/locks/own-" + client)
                        .withBody(LOCK_BODY),
                Case.of("GET /v1/locks/{name}", "with queue", "/v1/locks/crowded?queue")
                        .as(LARGE_RESPONSE),
                Case.of("POST /v1/step-down", "wrong token", "/v1/step-down?name=crowded&fence=1")
                        .expecting("4.. fence_lost"),
                Case.of("GET /v1/lock-history", "", "/v1/lock-history?name=crowded"),
                Case.of("GET /v1/lock-history", "all locks", "/v1/lock-history?prefix="),
                Case.of("GET /v1/locks", "", "/v1/locks?limit=1000").as(LARGE_RESPONSE),
                Case.of("DELETE /v1/locks/{name}", "wrong token", "/v1/locks/crowded?fence=1")
                        .expecting("4.. fence_lost"));
    }

    private static List<Case> administration() {
        String role = "{\"grants\":"
                + array(64, i -> "{\"prefix\":\"" + "p".repeat(400) + i + "\",\"rights\":[\"read\"]}") + "}";
        List<Case> cases = new ArrayList<>(List.of(
                Case.of("PUT /v1/roles/{name}", "", client -> "/v1/roles/r" + client % 990)
                        .withBody(role),
                Case.of("PUT /v1/users/{name}", "", client -> "/v1/users/u" + client)
                        .withBody("{\"roles\":[]}"),
                Case.of("POST /v1/users/{name}/tokens", "", client -> "/v1/users/u" + client + "/tokens"),
                Case.of("GET /v1/roles/{name}", "", "/v1/roles/r0"),
                Case.of("GET /v1/users/{name}/tokens", "", "/v1/users/u0/tokens"),
                Case.of("GET /v1/users/{name}", "", "/v1/users/u0"),
                Case.of("GET /v1/roles", "", "/v1/roles").as(LARGE_RESPONSE),
                Case.of("GET /v1/users", "", "/v1/users").as(LARGE_RESPONSE),
                Case.of("DELETE /v1/tokens/{id}", "unknown", "/v1/tokens/0123456789abcdef")
                        .expecting("200|404 .*"),
                Case.of("DELETE /v1/users/{name}", "", client -> "/v1/users/u" + client),
                Case.of("DELETE /v1/roles/{name}", "", client -> "/v1/roles/r" + client)
                        .expecting("200|404 .*"),
                Case.of("PUT /v1/access", "", "/v1/access").withBody("{\"enabled\":false}"),
                Case.of("GET /", "", "/").expecting("302"),
                Case.of("GET /ui", "", "/ui").expecting("30."),
                Case.of("GET /ui/{file}", "", "/ui/main.js"),
                Case.of("GET /v1/cluster/elections/{term}", "", "/v1/cluster/elections/1"),
                // These name a nonexistent server, because changing the cluster would affect the other cases.
                Case.of("POST /v1/cluster/members", "no address", "/v1/cluster/members")
                        .withBody("{\"id\":\"n9\"}")
                        .expecting("400 .*"),
                Case.of("DELETE /v1/cluster/members/{id}", "unknown", "/v1/cluster/members/n9")
                        .expecting("40. .*"),
                Case.of("POST /v1/cluster/members/{id}/promote", "unknown", "/v1/cluster/members/n9/promote")
                        .expecting("40. .*"),
                Case.of("POST /v1/cluster/leader", "unknown", "/v1/cluster/leader")
                        .withBody("{\"target\":\"n9\"}")
                        .expecting("40. .*")));
        for (String path : List.of(
                "/livez",
                "/readyz",
                "/version",
                "/openapi.yaml",
                "/metrics",
                "/v1/limits",
                "/v1/access",
                "/v1/status",
                "/v1/cluster",
                "/v1/cluster/servers",
                "/v1/cluster/elections")) {
            cases.add(Case.of("GET " + path, "", path));
        }
        return cases;
    }

    /**
     * Returns the cases that run with history on, after the others. Since {@code start}, {@code edited} was overwritten with large
     * values, {@code busy} was overwritten 50,000 times, and 10,000 keys below {@code gone/} were deleted in one revision.
     */
    static List<Case> withHistory(LongSupplier start) {
        IntFunction<String> at = client -> "revision=" + start.getAsLong();
        IntFunction<String> from = client -> "from=" + (start.getAsLong() + 1);
        return List.of(
                Case.of("GET " + KEY, "history: 50,000 changes ago", client -> "/v1/kv/busy?" + at.apply(client)),
                Case.of("GET " + KEY, "history: a large value", client -> "/v1/kv/edited?" + at.apply(client))
                        .as(LARGE_RESPONSE),
                Case.of(
                                "GET /v1/kv",
                                "history: deleted keys",
                                client -> "/v1/kv?prefix=gone/&limit=1000&" + at.apply(client))
                        .as(LARGE_RESPONSE),
                Case.of("GET /v1/kv", "history: count", client -> "/v1/kv?count&" + at.apply(client)),
                Case.of("GET /v1/versions/{key}", "history: 1 MiB each", "/v1/versions/edited?limit=1000")
                        .as(LARGE_RESPONSE),
                Case.of("GET /v1/versions/{key}", "history: 1,000 versions", "/v1/versions/busy?limit=1000")
                        .as(LARGE_RESPONSE),
                Case.of("GET /v1/versions", "history: no key", "/v1/versions").expecting("400 .*"),
                Case.of(
                                "GET /v1/watch",
                                "history: replay",
                                client -> "/v1/watch?key=edited&previous&" + from.apply(client))
                        .as(STREAM)
                        .expecting("200|200 disconnected"),
                Case.of(
                                "GET /v1/watch",
                                "history: long poll",
                                client -> "/v1/watch?prefix=gone/&previous&wait=10s&" + from.apply(client))
                        .as(LARGE_RESPONSE)
                        .expecting("200|504 read_timeout"),
                Case.of(
                        "GET /v1/history/revision",
                        "history: revision for a time",
                        client -> "/v1/history/revision?time=" + Instant.now()),
                Case.of("GET /v1/history", "history: status", "/v1/history"),
                Case.of("POST /v1/history/advance", "history: a billion revisions", "/v1/history/advance")
                        .withBody("{\"revision\":1000000000}"),
                Case.of("POST /v1/history/compact", "history: everything", "/v1/history/compact")
                        .withBody("{\"revision\":\"now\"}"),
                Case.of("PUT /v1/history", "history: off", "/v1/history").withBody("{\"enabled\":false}"));
    }

    private static List<Case> pastTheLimits() {
        return List.of(
                Case.of("PUT " + KEY, "value too large", "/v1/kv/k")
                        .withBody(VALUE + "v")
                        .expecting(TOO_LARGE),
                Case.of("GET " + KEY, "key too long", "/v1/kv/" + "k".repeat(4_097))
                        .expecting(TOO_LARGE),
                Case.of("POST /v1/batch", "1,025 gets", "/v1/batch")
                        .withBody(batchOfGets(1_025))
                        .expecting(TOO_LARGE),
                binaryPuts("1,025 binary puts", 1_025).expecting(TOO_LARGE),
                Case.of("POST /v1/txn", "result too large", "/v1/txn")
                        .withBody(txnOfGets(2))
                        .expecting(TOO_LARGE),
                Case.of("DELETE /v1/kv", "too many keys", "/v1/kv?prefix=small/")
                        .expecting(TOO_LARGE));
    }

    /** These cases run last, because they delete the data that the others use. */
    private static List<Case> deletes(long lease) {
        return List.of(
                Case.of("DELETE " + KEY, "with prev", client -> "/v1/kv/" + large(client % 50) + "?prev")
                        .expecting("200|404 .*"),
                Case.of("POST /v1/txn", "128 conditions and deletes", "/v1/txn")
                        .withBody("{\"if\":" + array(128, i -> "{\"key\":\"" + large(172 + i) + "\",\"exists\":true}")
                                + ",\"then\":" + array(128, i -> "{\"delete\":{\"key\":\"" + large(50 + i) + "\"}}")
                                + "}"),
                Case.of("DELETE /v1/kv", "large values", "/v1/kv?prefix=large/"),
                Case.of("DELETE /v1/leases/{id}", "10,000 keys", "/v1/leases/" + lease)
                        .expecting("200|404 .*"),
                Case.of("DELETE /v1/kv", "10,000 keys each", client -> "/v1/kv?prefix=small/" + client % 10));
    }
}
