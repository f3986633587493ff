package io.balsa.tools.limits;

import static io.balsa.tools.limits.Case.Kind.FINITE_STREAM;
import static io.balsa.tools.limits.Case.Kind.LARGE_RESPONSE;
import static io.balsa.tools.limits.Case.Kind.STREAM;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The most expensive requests of the etcd port, through its JSON gateway. They use the keys of {@link Cases} as well. */
final class EtcdCases {
    static final String BY_A_BUDGET = "\\d+ (etcdserver: too many requests|balsa: too many requests)";
    static final String BY_AN_ELECTION = "\\d+ etcdserver: (no leader|leader changed|request timed out)";

    /** Leaves room for the key in a request of 1.5 MiB. */
    private static final int VALUE_BYTES = (3 << 19) - 100;

    private static final int LEASE = 1 << 30;
    private static final String PAST_A_LIMIT = "429 balsa: .*";

    private EtcdCases() {}

    /** Creates the key {@code largest}, and {@link #LEASE} with 10,000 keys below {@code leased/}. */
    static void fill(LocalCluster cluster, int port) throws IOException, InterruptedException {
        post(cluster, port, "kv/put", largestPut("largest"));
        post(cluster, port, "lease/grant", "{\"TTL\":3600,\"ID\":" + LEASE + "}");
        for (int hundred = 0; hundred < 100; hundred++) {
            String prefix = "leased/" + hundred + "/";
            String puts = Cases.array(100, i -> "{\"request_put\":{" + key(prefix + i) + ",\"lease\":" + LEASE + "}}");
            post(cluster, port, "kv/txn", "{\"success\":" + puts + "}");
        }
    }

    private static void post(LocalCluster cluster, int port, String path, String body)
            throws IOException, InterruptedException {
        String response = cluster.request(port, "POST", "/v3/" + path, body);
        if (!response.contains("\"header\"")) {
            throw new IllegalStateException(path + ": " + response);
        }
    }

    static List<Case> all() {
        return Stream.of(ranges(), watches(), writes(), leases(), deletes())
                .flatMap(List::stream)
                .toList();
    }

    private static Case of(String path, String name) {
        return Case.of("POST /v3/" + path, "etcd: " + name, "/v3/" + path);
    }

    private static String base64(String text) {
        return "\"" + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)) + "\"";
    }

    private static String key(String key) {
        return "\"key\":" + base64(key);
    }

    private static String prefix(String prefix) {
        return key(prefix) + ",\"range_end\":" + base64(prefix + "~");
    }

    private static String largestPut(String key) {
        return "{" + key(key) + ",\"prev_kv\":true,\"value\":" + base64("v".repeat(VALUE_BYTES)) + "}";
    }

    private static List<Case> ranges() {
        return List.of(
                of("kv/range", "largest value")
                        .withBody("{" + key("largest") + "}")
                        .as(LARGE_RESPONSE),
                of("kv/range", "different values")
                        .withBody(client -> "{" + key(Cases.large(client)) + "}")
                        .as(LARGE_RESPONSE),
                of("kv/range", "11 values of 1 MiB")
                        .withBody("{" + prefix("large/29") + "}")
                        .as(LARGE_RESPONSE),
                of("kv/range", "10,000 keys")
                        .withBody("{" + prefix("leased/") + "}")
                        .as(LARGE_RESPONSE),
                of("kv/range", "count of 100,000").withBody("{" + prefix("small/") + ",\"count_only\":true}"),
                of("kv/range", "newest of 10,000")
                        .withBody("{" + prefix("leased/")
                                + ",\"limit\":1,\"sort_order\":\"DESCEND\",\"sort_target\":\"CREATE\"}"),
                of("kv/range", "response too large")
                        .withBody("{" + prefix("large/") + ",\"sort_target\":\"MOD\"}")
                        .expecting(PAST_A_LIMIT + "|" + BY_A_BUDGET));
    }

    private static List<Case> watches() {
        Consumer<BalsaClient> put = client -> client.put("watched", Cases.VALUE, CallOption.exactlyOnce());
        String create = "{\"create_request\":{" + key("watched") + ",\"prev_kv\":true}}";
        return List.of(
                of("watch", "one event").withBody(create).as(STREAM).triggeredBy(put),
                of("watch", "one event for 10 watches of each stream")
                        .withBody(create.repeat(10))
                        .as(STREAM)
                        .triggeredBy(put));
    }

    private static List<Case> writes() {
        Case put = of("kv/put", "largest put").withBody(largestPut("largest")).as(LARGE_RESPONSE);
        String manyPuts = Cases.array(
                128, i -> "{\"request_put\":{" + key("txn/" + i) + ",\"value\":" + base64("v".repeat(12_000)) + "}}");
        String nestedPuts = Cases.array(
                15,
                outer -> "{\"request_txn\":{\"success\":"
                        + Cases.array(64, i -> "{\"request_put\":{" + key("nested/" + outer + "/" + i) + "}}") + "}}");
        String valueCompares = Cases.array(
                16,
                i -> "{" + key(Cases.large(i)) + ",\"target\":\"VALUE\",\"result\":\"GREATER\",\"value\":" + base64("v")
                        + "}");
        return List.of(
                put,
                of("kv/put", "largest put at a follower")
                        .withBody(put.body())
                        .as(LARGE_RESPONSE)
                        .sentToAFollower(),
                of("kv/txn", "128 puts").withBody("{\"success\":" + manyPuts + "}"),
                of("kv/txn", "960 nested puts").withBody("{\"success\":" + nestedPuts + "}"),
                of("kv/txn", "compares 16 MiB").withBody("{\"compare\":" + valueCompares + "}"),
                of("kv/txn", "sorts 10,000 keys at a follower")
                        .withBody("{\"success\":[{\"request_range\":{" + prefix("leased/")
                                + ",\"sort_order\":\"DESCEND\",\"sort_target\":\"VALUE\"}}]}")
                        .as(LARGE_RESPONSE)
                        .sentToAFollower(),
                of("kv/txn", "too many keys")
                        .withBody("{\"success\":[{\"request_range\":{" + prefix("small/") + "}}]}")
                        .expecting(PAST_A_LIMIT));
    }

    private static List<Case> leases() {
        String lease = "{\"ID\":" + LEASE + "}";
        return List.of(
                of("lease/grant", "grant").withBody("{\"TTL\":2}"),
                of("lease/keepalive", "300 keep-alives at a follower")
                        .withBody(lease.repeat(300))
                        .as(FINITE_STREAM)
                        .sentToAFollower(),
                of("lease/timetolive", "10,000 keys of a lease")
                        .withBody("{\"keys\":true,\"ID\":" + LEASE + "}")
                        .as(LARGE_RESPONSE));
    }

    /** These cases run last, because they delete the data that the others use. */
    private static List<Case> deletes() {
        return List.of(
                of("kv/deleterange", "delete 10,000 keys with previous values")
                        .withBody(client -> "{" + prefix("small/" + client % 10) + ",\"prev_kv\":true}"),
                of("kv/deleterange", "delete large values").withBody("{" + prefix("large/") + "}"),
                of("lease/revoke", "revoke 10,000 keys")
                        .withBody("{\"ID\":" + LEASE + "}")
                        .expecting("200|404 .*"));
    }
}
