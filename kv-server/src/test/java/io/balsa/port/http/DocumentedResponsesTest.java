package io.balsa.port.http;

import static io.balsa.port.http.TestServer.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.kv.AccessCommand;
import io.balsa.node.ChangeResult;
import io.balsa.node.LeaderTransfer;
import io.balsa.node.Refusal;
import io.balsa.node.SpaceAlarm;
import io.balsa.node.Uncertainty;
import io.balsa.port.http.cluster.ElectionContractTest;
import io.balsa.port.http.cluster.MemberProbe;
import io.balsa.port.watch.CheckedWatcher;
import io.balsa.port.watch.Selection;
import io.balsa.port.watch.Watch;
import io.balsa.port.watch.WatchLoop;
import io.balsa.port.watch.Watches;
import io.balsa.raft.Proposal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** That the OpenAPI document promises nothing that is never given. */
@Tag("extended")
class DocumentedResponsesTest {
    @RegisterExtension
    private static final TestServer server = new TestServer();

    /** Each scenario is given by both ways to name a key, as each is a documented operation of its own. */
    @Test
    void everyDocumentedResponseIsActuallyProduced() throws Exception {
        for (String form : List.of("/v1/kv/", "/v1/kv?key=")) {
            keyAnswers(form + "every", form.contains("?") ? "&" : "?");
            appendAnswers(form);
        }
        rangeAnswers();
        batchAnswers();
        txnAnswers();
        watchAnswers();
        historyAnswers();
        leaseAnswers();
        lockAnswers();
        electionByQueryAnswers();
        accessAnswers();
        backupAnswers();
        adminAnswers();
        assertThat(server.document.unseen()).isEmpty();
    }

    private static void keyAnswers(String target, String more) {
        server.put(target, "1");
        String tag = server.put(target, "2").header("etag");
        server.get(target);
        server.get(target, "If-None-Match", tag);
        server.get(target, "If-Match", "\"1000000\"");
        server.get(target + more + "x");
        server.get(target + "k".repeat(5_000));
        server.put(target, "x", "If-Match", "\"1000000\"");
        server.put(target + more + "x", "x");
        server.put(target + "k".repeat(5_000), "x");
        server.put(target, "1", "Idempotency-Key", target);
        server.put(target, "2", "Idempotency-Key", target);
        server.delete(target, "Idempotency-Key", target);
        server.node.loseOutcomes(Uncertainty.KEY_FORGOTTEN);
        server.put(target, "1", "Idempotency-Key", target, "Idempotency-Since", "0");
        server.delete(target, "Idempotency-Key", target, "Idempotency-Since", "0");
        server.node.heal();
        server.delete(target, "If-Match", "\"1000000\"");
        server.delete(target + more + "x");
        server.delete(target + "k".repeat(5_000));
        whenTheNodeDoesNotServe(() -> {
            server.get(target);
            server.put(target, "x");
            server.delete(target);
        });
        server.spaceAlarm = new SpaceAlarm(SpaceAlarm.Kind.QUOTA, 100, 101);
        server.put(target, "more");
        server.spaceAlarm = null;
        server.delete(target);
        server.get(target);
        server.put(target, "again");
        server.delete(target);
    }

    private static void appendAnswers(String form) {
        byte[] value = utf8("x");
        server.send("POST", form + "every/", value, "Idempotency-Key", "append" + form.length());
        server.send("POST", form + "every/", utf8("y"), "Idempotency-Key", "append" + form.length());
        server.send("POST", form + "every/", value, "If-Match", "*");
        server.send("POST", form + "k".repeat(4_080), value);
        long next = Long.parseLong(server.put("/v1/kv/every", "x").header("kv-revision")) + 2;
        server.put("/v1/kv/every/" + String.format("%020d", next), "in its way");
        server.send("POST", form + "every/", value);
        server.node.loseOutcomes(Uncertainty.KEY_FORGOTTEN);
        server.send("POST", form + "every/", value, "Idempotency-Key", "late", "Idempotency-Since", "0");
        server.node.heal();
        whenTheNodeDoesNotServe(() -> server.send("POST", form + "every/", value));
        server.spaceAlarm = new SpaceAlarm(SpaceAlarm.Kind.QUOTA, 100, 101);
        server.send("POST", form + "every/", value);
        server.spaceAlarm = null;
    }

    private static void txnAnswers() {
        byte[] incr = utf8("{\"then\":[{\"incr\":{\"key\":\"every-number\"}}]}");
        server.send("POST", "/v1/txn", incr, "Idempotency-Key", "txn");
        server.send("POST", "/v1/txn", utf8("{\"then\":[]}"), "Idempotency-Key", "txn");
        server.send("POST", "/v1/txn", null);
        server.send(
                "POST",
                "/v1/txn",
                utf8("{\"then\":[{\"put\":{\"key\":\"every-absent\",\"value\":\"\",\"keepLease\":true}}]}"));
        server.send("POST", "/v1/txn", new byte[2 << 20]);
        server.put("/v1/kv/every-number", "one");
        server.send("POST", "/v1/txn", incr);
        whenTheNodeDoesNotServe(() -> server.send("POST", "/v1/txn", incr));
        server.spaceAlarm = new SpaceAlarm(SpaceAlarm.Kind.QUOTA, 100, 101);
        server.send("POST", "/v1/txn", incr);
        server.spaceAlarm = null;
    }

    private static void historyAnswers() {
        List<String> reads = List.of(
                "/v1/kv/every?", "/v1/kv?", "/v1/history/revision?", "/v1/versions/every?", "/v1/versions?key=every&");
        String compact = "/v1/history/compact";
        byte[] now = utf8("{\"revision\":\"now\"}");
        Runnable all = () -> {
            reads.forEach(read -> server.get(read + "revision=now"));
            server.get("/v1/history");
            server.send("POST", compact, now);
            server.send("POST", "/v1/history/advance", utf8("{\"revision\":1}"));
            server.put("/v1/history", "{\"enabled\":true}");
        };
        server.get("/v1/watch?previous");
        all.run();
        all.run();
        whenTheNodeDoesNotServe(all);
        for (String read : reads) {
            server.get(read + "revision=0");
            server.get(read + "revision=x");
            server.get(read.replace("every", "k".repeat(5_000)));
        }
        server.get("/v1/history?x");
        for (byte[] body : List.of(utf8("?"), new byte[2 << 20])) {
            server.send("PUT", "/v1/history", body);
            server.send("POST", compact, body);
            server.send("POST", "/v1/history/advance", body);
        }
        server.put("/v1/history", "{\"enabled\":false}");
    }

    private static void leaseAnswers() {
        byte[] ttl = utf8("{\"ttl\":\"30s\"}");
        String lease =
                "/v1/leases/" + server.send("POST", "/v1/leases", ttl).json().path("lease");
        server.get(lease);
        server.send("POST", lease + "/keepalive", null);
        server.send("POST", "/v1/leases", utf8("{}"));
        server.send("POST", "/v1/leases", new byte[2 << 20]);
        server.send("POST", "/v1/leases", ttl, "Idempotency-Key", "lease");
        for (String target : List.of("/v1/leases/x", lease)) {
            server.get(target);
            server.send("POST", target + "/keepalive", null);
            server.delete(target);
        }
        for (String target : List.of(lease, "/v1/kv/every/?lease=1000000", "/v1/kv?key=every/&lease=1000000")) {
            server.get(target.contains("kv") ? lease : target);
            server.put(target, "x");
            server.send("POST", target, utf8("x"));
        }
        server.send("POST", lease + "/keepalive", null);
        server.delete(lease);
        server.send("POST", "/v1/txn", utf8("{\"then\":[{\"put\":{\"key\":\"a\",\"value\":\"\",\"lease\":1000000}}]}"));
        server.get("/v1/leases?cursor=x");
        Runnable all = () -> {
            server.get(lease);
            server.get("/v1/leases");
            server.send("POST", "/v1/leases", ttl, "Idempotency-Key", "late", "Idempotency-Since", "0");
            server.send("POST", lease + "/keepalive", null, "Idempotency-Key", "late", "Idempotency-Since", "0");
            server.delete(lease, "Idempotency-Key", "late", "Idempotency-Since", "0");
        };
        server.node.loseOutcomes(Uncertainty.KEY_FORGOTTEN);
        all.run();
        server.node.heal();
        whenTheNodeDoesNotServe(all);
        all.run();
        server.delete(lease, "Idempotency-Key", "lease");
        server.send("POST", lease + "/keepalive", null, "Idempotency-Key", "lease");
        server.send("POST", "/v1/leases", utf8("{\"ttl\":\"40s\"}"), "Idempotency-Key", "lease");
    }

    private static void lockAnswers() {
        byte[] ttl = utf8("{\"ttl\":\"30s\"}");
        String lock = "/v1/locks/every";
        long fence = server.send("POST", lock, ttl).json().path("fence").asLong();
        String held = lock + "?fence=" + fence;
        server.send("POST", lock, ttl);
        long place =
                server.send("POST", lock + "?queue", ttl).json().path("lease").asLong();
        server.get(lock + "?place=" + place);
        server.get(lock);
        server.get("/v1/locks");
        server.get("/v1/locks?x");
        server.get("/v1/lock-history");
        server.get("/v1/lock-history?name=every");
        server.get("/v1/lock-history?name=" + "l".repeat(256));
        server.delete(lock);
        String stepDown = "/v1/step-down?name=every&fence=" + fence;
        byte[] none = {};
        server.send("POST", "/v1/step-down", none);
        server.send("POST", "/v1/step-down?name=" + "l".repeat(256), none);
        server.send("POST", stepDown, none, "Idempotency-Key", "move");
        server.send("POST", stepDown + "0", none, "Idempotency-Key", "move");
        server.delete(held);
        server.delete(held);
        assertThat(server.send("POST", stepDown + "&wait=30s", none, "Idempotency-Key", "move")
                        .json()
                        .at("/successor/fence")
                        .asLong())
                .isEqualTo(place);
        server.delete(lock + "?fence=" + place);
        server.get(lock);
        server.send("POST", lock, utf8("{}"));
        server.send("POST", lock, ttl, "Idempotency-Key", "lock");
        server.send("POST", lock, utf8("{\"ttl\":\"40s\"}"), "Idempotency-Key", "lock");
        server.delete(held, "Idempotency-Key", "lock");
        server.node.advanceLeaseTime(30_010);
        server.send("POST", lock, ttl, "Idempotency-Key", "lock");
        String tooLong = "/v1/locks/" + "l".repeat(256);
        server.get(tooLong);
        server.get("/v1/locks?prefix=" + "l".repeat(256));
        server.delete(tooLong + "?fence=1");
        server.send("POST", tooLong, ttl);
        server.get("/v1/locks/");
        Runnable all = () -> {
            server.get(lock);
            server.get("/v1/locks");
            server.get("/v1/lock-history?name=every");
            server.send("POST", lock, ttl, "Idempotency-Key", "late", "Idempotency-Since", "0");
            server.send("POST", stepDown, none, "Idempotency-Key", "late", "Idempotency-Since", "0");
            server.delete(held, "Idempotency-Key", "late", "Idempotency-Since", "0");
        };
        server.node.loseOutcomes(Uncertainty.KEY_FORGOTTEN);
        all.run();
        server.node.heal();
        whenTheNodeDoesNotServe(all);
    }

    /** Produces the responses of the forms that are safe behind a proxy. */
    private static void electionByQueryAnswers() {
        byte[] ttl = utf8("{\"ttl\":\"30s\"}");
        String lock = "/v1/locks?name=query";
        server.get(lock);
        String resign = "/v1/leases/"
                + server.send("POST", lock, ttl, "Idempotency-Key", "query")
                        .json()
                        .path("fence") + "?method=DELETE";
        server.send("POST", lock, ttl);
        server.get(lock + "&place="
                + server.send("POST", lock + "&queue", ttl).json().path("lease"));
        server.get(lock + "&queue");
        server.send("POST", lock, utf8("{}"));
        server.send("POST", lock + "l".repeat(256), ttl);
        server.send("POST", lock + "2", ttl, "Idempotency-Key", "query");
        server.send("POST", resign, null, "Idempotency-Key", "query");
        server.send("POST", resign + "&x", null);
        server.send("POST", resign, null);
        server.send("POST", resign, null);
        server.send("POST", lock, ttl, "Idempotency-Key", "query");
        Runnable all = () -> {
            server.send("POST", lock, ttl, "Idempotency-Key", "late", "Idempotency-Since", "0");
            server.send("POST", resign, null, "Idempotency-Key", "late", "Idempotency-Since", "0");
        };
        server.node.loseOutcomes(Uncertainty.KEY_FORGOTTEN);
        all.run();
        server.node.heal();
        whenTheNodeDoesNotServe(all);
    }

    private static void whenTheNodeDoesNotServe(Runnable requests) {
        for (Refusal refusal : Refusal.values()) {
            server.node.refuse(refusal, refusal == Refusal.NOT_LEADER ? InProcessNode.OTHER : null);
            requests.run();
        }
        server.node.heal();
        server.node.throwOnCalls();
        requests.run();
        server.node.heal();
    }

    private static void rangeAnswers() {
        server.get("/v1/kv?prefix=every");
        server.get("/v1/kv?prefix=every&count");
        server.delete("/v1/kv?prefix=every", "Idempotency-Key", "/v1/kv/every");
        server.node.loseOutcomes(Uncertainty.KEY_FORGOTTEN);
        server.delete("/v1/kv?prefix=every", "Idempotency-Key", "every", "Idempotency-Since", "0");
        server.node.heal();
        server.delete("/v1/kv?prefix=every");
    }

    private static void batchAnswers() throws Exception {
        byte[] put = utf8("{\"operations\":[{\"op\":\"put\",\"key\":\"every\",\"value\":\"x\"}]}");
        server.send("POST", "/v1/batch", put);
        server.send("POST", "/v1/batch", null);
        server.send("POST", "/v1/batch", new byte[2 << 20]);
        whenTheNodeDoesNotServe(() -> server.send("POST", "/v1/batch", put));
        fillWithBatches(20, 1_000);
    }

    private static void watchAnswers() {
        String poll = "/v1/watch?wait=10ms";
        server.get(poll);
        server.get(poll + "&from=1000000000");
        server.get(poll + "&x");
        server.get(poll + "&key=" + "k".repeat(5_000));
        server.node.refuse(Refusal.NO_LEADER, null);
        server.get(poll);
        server.node.refuse(Refusal.TIMEOUT, InProcessNode.OTHER);
        server.get(poll);
        server.node.heal();
        Selection all = new Selection(List.of(), List.of());
        WatchLoop loop = server.node.watches.on(task -> {}, server.node);
        List<Watch> watches = new ArrayList<>();
        for (int i = 0; i < Watches.WATCHES_MAX; i++) {
            watches.add(loop.watch(all, -1, false, new CheckedWatcher(all, -1, false, revision -> Map.of())));
        }
        server.get(poll);
        watches.forEach(Watch::close);
    }

    /** Holds so many batches of so many writes back, which is all that is let in; then another batch is refused as busy. */
    private static void fillWithBatches(int batches, int writes) throws Exception {
        String put = "{\"op\":\"put\",\"key\":\"every\",\"value\":\"x\"}";
        String body = "{\"operations\":[" + String.join(",", Collections.nCopies(writes, put)) + "]}";
        long before = server.node.writes();
        server.node.hold();
        List<RawConnection> held = new ArrayList<>();
        try {
            for (int i = 0; i < batches; i++) {
                held.add(new RawConnection(server.port)
                        .send("POST /v1/batch HTTP/1.1\r\nHost: h\r\nContent-Length: " + body.length() + "\r\n\r\n"
                                + body));
            }
            await().atMost(Duration.ofMinutes(1)).until(() -> server.node.writes() >= before + (long) batches * writes);
            assertThat(server.send("POST", "/v1/batch", utf8("{\"operations\":[" + put + "]}"))
                            .status())
                    .isEqualTo(429);
        } finally {
            server.node.release();
            for (RawConnection wire : held) {
                assertThat(wire.readResponse()).startsWith("HTTP/1.1 200");
                wire.close();
            }
        }
    }

    /** As many as one event loop may have under way are held back, on both of them; then another one is refused. */
    private static void serverAnswers() throws Exception {
        server.get("/v1/cluster/servers");
        server.get("/v1/cluster/servers?x=1");
        server.peers.hold();
        List<RawConnection> held = new ArrayList<>();
        try {
            for (int i = 0; i < 20; i++) {
                held.add(new RawConnection(server.port).send("GET /v1/cluster/servers HTTP/1.1\r\nHost: h\r\n\r\n"));
            }
            await().until(() -> server.peers.held() == 2 * 8 * 2); // Event loops, requests, servers that are asked.
            assertThat(server.get("/v1/cluster/servers").status()).isEqualTo(429);
        } finally {
            server.peers.release();
            for (RawConnection wire : held) {
                wire.close();
            }
        }
        server.get("/");
        server.get("/?x=1");
        server.get("/ui");
        server.get("/ui?x=1");
        String tag = server.get("/ui/").header("etag");
        server.get("/ui/", "If-None-Match", tag);
        server.get("/ui/?x=1");
        server.get("/ui/none.js");
    }

    private static void electionAnswers() {
        server.journals.own = List.of(ElectionContractTest.election(7));
        server.get("/v1/cluster/elections");
        server.get("/v1/cluster/elections?limit=0");
        server.get("/v1/cluster/elections/7");
        server.get("/v1/cluster/elections/8");
        server.get("/v1/cluster/elections/x");
    }

    private static void memberAnswers() {
        byte[] fourth = utf8("{\"id\":\"n4\",\"raftAddress\":\"127.0.0.1:9084\"}");
        Runnable all = () -> {
            server.send("POST", "/v1/cluster/members", fourth);
            server.delete("/v1/cluster/members/n3");
            server.send("POST", "/v1/cluster/members/n4/promote", null);
        };
        all.run();
        server.send("POST", "/v1/cluster/members", null);
        server.send("POST", "/v1/cluster/members", new byte[2 << 20]);
        server.delete("/v1/cluster/members/three");
        server.send("POST", "/v1/cluster/members/four/promote", null);
        for (Proposal.Reason reason : Proposal.Reason.values()) {
            server.node.onMembershipChange((change, expected) ->
                    new ChangeResult.Rejected(new Proposal.Rejected(reason, "because", 57), null, 7));
            all.run();
        }
        server.node.onMembershipChange(
                (change, expected) -> new ChangeResult.Unknown(Uncertainty.COMMIT_TIMEOUT, InProcessNode.OWN, 7));
        all.run();
        server.probeResult = new MemberProbe.Result.Unusable("nobody is there");
        server.send("POST", "/v1/cluster/members", fourth);
        server.heal();
        server.node.refuse(Refusal.BUSY, InProcessNode.OWN);
        all.run();
        whenTheNodeDoesNotServe(all);
        server.heal();
    }

    private static void backupAnswers() throws Exception {
        server.get("/v1/snapshot?x=1");
        server.get("/v1/snapshot");
        try (RawConnection slow = new RawConnection(server.port)) {
            slow.send("GET /v1/snapshot HTTP/1.1\r\nHost: h\r\n\r\n");
            await().until(() -> server.get("/v1/snapshot").status() == 429);
        }
        whenTheNodeDoesNotServe(() -> server.get("/v1/snapshot"));
    }

    private static void accessAnswers() {
        byte[] role = utf8("{\"grants\":[{\"prefix\":\"\",\"rights\":[\"read\"]}]}");
        byte[] user = utf8("{\"roles\":[\"every\"]}");
        for (int i = 0; i < 2; i++) {
            server.send("PUT", "/v1/roles/every", role);
            server.send("PUT", "/v1/users/every", user);
        }
        for (String path : List.of("/v1/roles", "/v1/users", "/v1/roles/every", "/v1/users/every")) {
            server.get(path);
            server.get(path + "?x=1");
            whenTheNodeDoesNotServe(() -> server.get(path));
        }
        for (String name : List.of("no", "operator")) {
            server.get("/v1/roles/" + name);
            server.get("/v1/users/" + name);
            server.send("PUT", "/v1/roles/" + name, utf8("{}"));
            server.send("PUT", "/v1/users/" + name, utf8("{\"roles\":[\"" + name + "\"]}"));
        }
        server.send("PUT", "/v1/users/operator", user);
        server.send("PUT", "/v1/users/every", utf8("{\"roles\":[\"missing\"]}"));
        server.get("/v1/access");
        server.get("/v1/access?x=1");
        byte[] off = utf8("{\"enabled\":false}");
        for (String put : List.of("/v1/access", "/v1/roles/every", "/v1/users/every")) {
            byte[] body = put.contains("roles") ? role : put.contains("users") ? user : off;
            server.send("PUT", put, body);
            server.send("PUT", put, utf8("?"));
            server.send("PUT", put, new byte[2 << 20]);
            whenTheNodeDoesNotServe(() -> server.send("PUT", put, body));
        }
        for (int i = 0; i <= AccessCommand.TOKENS_PER_USER_MAX; i++) {
            server.send("POST", "/v1/users/every/tokens", null);
        }
        for (String name : List.of("every", "missing", "no%21name")) {
            server.get("/v1/users/" + name + "/tokens");
        }
        whenTheNodeDoesNotServe(() -> server.get("/v1/users/every/tokens"));
        server.send("POST", "/v1/users/missing/tokens", null);
        server.send("POST", "/v1/users/no%21name/tokens", null);
        whenTheNodeDoesNotServe(() -> server.send("POST", "/v1/users/every/tokens", null));
        for (String gone : List.of("/v1/roles/every", "/v1/users/every", "/v1/tokens/0123456789abcdef")) {
            server.delete(gone);
            server.delete(gone + "?x=1");
            whenTheNodeDoesNotServe(() -> server.delete(gone));
        }
        server.delete("/v1/roles/every");
        server.delete("/v1/roles/operator");
        server.delete("/v1/users/operator");
    }

    private static void adminAnswers() throws Exception {
        for (String path : List.of(
                "/v1/cluster",
                "/v1/limits",
                "/v1/status",
                "/livez",
                "/readyz",
                "/metrics",
                "/version",
                "/openapi.yaml")) {
            server.get(path);
            server.get(path + "?x=1");
        }
        electionAnswers();
        serverAnswers();
        memberAnswers();
        server.turnAgeMillis.set(60_000);
        server.get("/livez");
        server.get("/readyz");
        server.transfer = () -> new LeaderTransfer.Result.Done(InProcessNode.OTHER, 8);
        String leader = "/v1/cluster/leader";
        server.send("POST", leader, null);
        server.send("POST", leader, utf8("?"));
        server.send("POST", leader, new byte[2 << 20]);
        for (Refusal refusal : Refusal.values()) {
            server.transfer = () -> new LeaderTransfer.Result.Refused(refusal, InProcessNode.OTHER, 8);
            server.send("POST", leader, null);
        }
        server.transfer = () -> {
            throw new IllegalStateException("as the test asked");
        };
        server.send("POST", leader, null);
    }
}
