package io.balsa.port.http.watch;

import static io.balsa.port.http.TestServer.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.node.Refusal;
import io.balsa.port.http.EventReader;
import io.balsa.port.http.RawConnection;
import io.balsa.port.http.TestServer;
import io.balsa.port.http.TestServer.Response;
import io.balsa.port.watch.CheckedWatcher;
import io.balsa.port.watch.Selection;
import io.balsa.port.watch.Watch;
import io.balsa.port.watch.WatchLoop;
import io.balsa.port.watch.Watches;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** What {@code /v1/watch} answers, by its document. */
class WatchContractTest {
    private static final String LINES = "application/x-ndjson";

    @RegisterExtension
    private static final TestServer server = new TestServer();

    private static long put(String key, String value) {
        return server.put("/v1/kv/" + key, value).json().path("modRevision").asLong();
    }

    /** A server notices a moment later that the client of the test before is gone. */
    @BeforeEach
    void awaitNoWatches() {
        await().until(() -> server.node.watches.size() == 0);
    }

    @Test
    void eachChangeIsAnEventWithAnId() {
        try (EventReader events = new EventReader(server, "/v1/watch?prefix=each/")) {
            assertThat(events.next(1).get(0)).startsWith("progress ");
            long first = put("each/a", "x");
            put("other", "x");
            long second = put("each/b", "two\nlines\r\n\r\nid: 7");
            server.delete("/v1/kv/each/a");
            assertThat(events.next(1)).containsExactly("put " + first + " each/a=x");
            assertThat(events.lastId()).isEqualTo(Long.toString(first));
            assertThat(events.next(2))
                    .containsExactly(
                            "put " + second + " each/b=two\nlines\r\n\r\nid: 7", "delete " + (second + 1) + " each/a");
            assertThat(events.lastId()).isEqualTo(Long.toString(second + 1));
        }
    }

    @Test
    void idleWatchGetsHeartbeatsOnRequest() {
        try (EventReader events = new EventReader(server, "/v1/watch?key=idle", "Watch-Heartbeat", "true")) {
            assertThat(events.next(3))
                    .map(event -> event.split(" ", -1)[0])
                    .startsWith("heartbeat")
                    .containsOnlyOnce("progress");
        }
    }

    @Test
    void initialStateArrivesInPagesOnRequest() {
        String value = "x".repeat(15_000);
        put("paged/a", value);
        long last = put("paged/b", value);
        try (EventReader events = inPages("prefix=paged/&prefix=paged/b", LINES)) {
            byte[] page = Base64.getDecoder().decode(data(events).path("page").asString());

            assertThat(new String(page, StandardCharsets.ISO_8859_1))
                    .startsWith("#BP1")
                    .containsSubsequence("paged/a", value, "paged/b", value);
            assertThat(events.next(1)).containsExactly("progress " + last);
        }
    }

    @Test
    void largeValuesAndServerSentEventsAreNotPaged() {
        put("unpaged/large", "x".repeat(40_000));
        put("unpaged/small", "x");
        try (EventReader large = inPages("prefix=unpaged/large", LINES);
                EventReader small = inPages("prefix=unpaged/small", "text/event-stream")) {
            assertThat(data(large).path("key").asString()).isEqualTo("unpaged/large");
            assertThat(data(small).path("key").asString()).isEqualTo("unpaged/small");
        }
    }

    private static EventReader inPages(String selection, String accept) {
        return new EventReader(server, "/v1/watch?initial&" + selection, "Accept", accept, "Watch-Pages", "true");
    }

    @Test
    void jsonLinesFormatDeliversTheSameEventsAsSse() {
        long revision = put("line", "x");
        try (EventReader events = new EventReader(server, "/v1/watch?key=line&from=" + revision, "Accept", LINES)) {
            assertThat(events.head().header("content-type")).isEqualTo(LINES + "; charset=utf-8");
            assertThat(events.next(2)).containsExactly("put " + revision + " line=x", "progress " + revision);
        }
    }

    @Test
    void onlyTheLastEventOfARevisionHasAnId() {
        put("whole/a", "x");
        put("whole/b", "x");
        put("whole/c", "x");
        try (EventReader events = new EventReader(server, "/v1/watch?key=whole/a&key=whole/b")) {
            events.next();
            String before = events.lastId();
            long deleted = server.delete("/v1/kv?prefix=whole/")
                    .json()
                    .path("revision")
                    .asLong();
            assertThat(events.next(1)).containsExactly("delete " + deleted + " whole/a+");
            assertThat(events.lastId()).isEqualTo(before);
            assertThat(events.next(1)).containsExactly("delete " + deleted + " whole/b");
            assertThat(events.lastId()).isEqualTo(Long.toString(deleted));
        }
    }

    /** As a browser does it, with the query that it began with. */
    @Test
    void watchResumesAfterLastEventId() {
        long first = put("cut/a", "1");
        put("cut/a", "2");
        String target = "/v1/watch?prefix=cut/&initial&from=1";
        try (EventReader events = new EventReader(server, target, "Last-Event-ID", Long.toString(first))) {
            assertThat(events.next(1)).containsExactly("put " + (first + 1) + " cut/a=2");
        }
        try (EventReader events = new EventReader(server, "/v1/watch?prefix=cut/", "Last-Event-ID", "")) {
            assertThat(events.next(1)).containsExactly("progress " + (first + 1));
        }
        assertThat(server.get("/v1/watch", "Last-Event-ID", "x").status()).isEqualTo(400);
    }

    @Test
    void initialParameterSendsExistingKeysFirst() {
        put("present/a", "1");
        put("present/b", "1");
        long last = put("present/a", "2");
        try (EventReader events = new EventReader(server, "/v1/watch?prefix=present/&key=present/b&initial")) {
            assertThat(events.next(3))
                    .containsExactlyInAnyOrder(
                            "put " + last + " present/a=2+", "put " + (last - 1) + " present/b=1+", "progress " + last);
            assertThat(events.lastId()).isEqualTo(Long.toString(last));
        }
    }

    @Test
    void lockWatchReportsEachHolderChange() {
        byte[] body = utf8("{\"ttl\":\"2s\",\"value\":\"n7\"}");
        long first =
                server.send("POST", "/v1/locks/told", body).json().path("fence").asLong();
        server.put("/v1/kv/told?lease=" + first, "x");
        try (EventReader events = new EventReader(server, "/v1/watch?lock=told&key=told&initial")) {
            assertThat(data(events).path("type").asString()).isEqualTo("put");
            JsonNode held = data(events);
            assertThat(held.path("fence").asLong()).isEqualTo(first);
            assertThat(held.path("value").asString()).isEqualTo("n7");
            assertThat(events.next(1).get(0)).startsWith("progress ");
            server.node.advanceLeaseTime(2_010);
            JsonNode expired = data(events);
            assertThat(expired.path("type").asString()).isEqualTo("delete");
            assertThat(expired.path("expired").asBoolean()).isTrue();
            assertThat(data(events).path("fence").asLong()).isZero();
            server.send("POST", "/v1/locks/other", body);
            long next = server.send("POST", "/v1/locks/told", body)
                    .json()
                    .path("fence")
                    .asLong();
            assertThat(data(events).path("fence").asLong()).isEqualTo(next);
        }
        server.node.advanceLeaseTime(2_010);
    }

    @Test
    void lockPrefixWatchListsEachHolderOnceAndThenReportsChanges() {
        byte[] body = utf8("{\"ttl\":\"2s\",\"value\":\"n7\"}");
        List<String> names =
                IntStream.range(1_000, 1_300).mapToObj(i -> "part/" + i).toList();
        names.forEach(name -> server.send("POST", "/v1/locks/" + name, body));
        server.send("POST", "/v1/locks/party", body);
        put("part/key", "is no lock");
        try (EventReader events = new EventReader(server, "/v1/watch?lockPrefix=part/&lock=part/1000&initial")) {
            for (String name : names) {
                JsonNode held = data(events);
                assertThat(List.of("type", "name", "value"))
                        .map(field -> held.path(field).asString())
                        .containsExactly("lock", name, "n7");
            }
            assertThat(events.next(1).get(0)).startsWith("progress ");
            server.send("POST", "/v1/locks/other", body);
            put("part/key", "still none");
            long fence = server.send("POST", "/v1/locks/part/new", body)
                    .json()
                    .path("fence")
                    .asLong();
            server.send("DELETE", "/v1/locks/part/new?fence=" + fence, null);
            assertThat(data(events).path("fence").asLong()).isEqualTo(fence);
            assertThat(data(events).path("fence").asLong()).isZero();
        }
        server.node.advanceLeaseTime(2_010);
    }

    private static JsonNode data(EventReader events) {
        return Objects.requireNonNull(events.next()).data();
    }

    @Test
    void binaryValuesAreBase64Encoded() {
        server.send("PUT", "/v1/kv/bytes", new byte[] {(byte) 0xff, 0});
        server.send("PUT", "/v1/kv/%F0%9F%8C%B2", utf8("🌲"));
        try (EventReader events = new EventReader(server, "/v1/watch?key=bytes&key=%F0%9F%8C%B2&initial")) {
            JsonNode bytes = Objects.requireNonNull(events.next()).data();
            assertThat(bytes.path("value").asString()).isEqualTo("/wA=");
            assertThat(bytes.path("encoding").asString()).isEqualTo("base64");
            assertThat(events.next(1).get(0)).endsWith("🌲=🌲+");
        }
    }

    @Test
    void unavailableStartRevisionIsReportedAsCompacted() {
        put("lost", "x");
        try (EventReader events = new EventReader(server, "/v1/watch?key=lost&from=1000000&initial")) {
            assertThat(events.next(1)).containsExactly("compacted");
            assertThat(events.lastId()).isEmpty();
            assertThat(events.next(1).get(0)).startsWith("put ").endsWith(" lost=x+");
            assertThat(events.next(1).get(0)).startsWith("progress ");
        }
        Response poll = server.get("/v1/watch?key=lost&from=1000000&wait=5s");
        assertThat(poll.status()).isEqualTo(410);
        assertThat(poll.code()).isEqualTo("compacted");
        assertThat(poll.json().path("oldest").asLong()).isPositive();
    }

    @Test
    void leaderlessServerSendsANoLeaderEventAndKeepsTheWatchStreamOpen() {
        try (EventReader before = new EventReader(server, "/v1/watch")) {
            before.next();
            server.node.refuse(Refusal.NO_LEADER, null);
            assertThat(before.next(1)).containsExactly("no-leader");
            try (EventReader since = new EventReader(server, "/v1/watch")) {
                assertThat(since.next(1)).containsExactly("no-leader");
                assertThat(server.get("/v1/watch?wait=20s").code()).isEqualTo("no_leader");
                server.node.heal();
                assertThat(before.next(1).get(0)).startsWith("progress ");
                assertThat(since.next(1).get(0)).startsWith("progress ");
            }
        }
    }

    @Test
    void idleWatchReceivesProgressEvents() {
        try (EventReader events = new EventReader(server, "/v1/watch?key=silent")) {
            String first = events.next(1).get(0);
            server.node.clockOffsetMillis.addAndGet(WatchLoop.PROGRESS_INTERVAL_MILLIS * 6 / 5);
            assertThat(events.next(1)).containsExactly(first);
        }
    }

    @Test
    void longPollReturnsOnlyOnAMatchingChangeOrTimeout() throws Exception {
        long last = put("poll/a", "1");
        try (RawConnection wire = new RawConnection(server.port)) {
            wire.send("GET /v1/watch?prefix=poll/&wait=20s HTTP/1.1\r\nHost: h\r\n\r\n");
            await().atMost(Duration.ofMinutes(1)).until(() -> server.node.watches.size() > 0);
            server.get("/v1/watch?prefix=poll/&wait=300ms"); // By now the first one has begun, too.
            put("elsewhere", "1");
            long deleted = last + 2;
            server.delete("/v1/kv?prefix=poll/");
            assertThat(wire.readResponse())
                    .endsWith("{\"events\":[{\"type\":\"delete\",\"revision\":" + deleted
                            + ",\"key\":\"poll/a\"}],\"next\":" + (deleted + 1) + "}\n");
        }
        JsonNode both =
                server.get("/v1/watch?prefix=poll/&wait=20s&from=" + last).json();
        assertThat(both.path("events")).hasSize(2);
        JsonNode none = server.get("/v1/watch?prefix=poll/&wait=200ms&from=" + both.path("next"))
                .json();
        assertThat(none.path("events")).isEmpty();
        assertThat(none.path("next")).isEqualTo(both.path("next"));
    }

    @Test
    void invalidWatchParametersAreRejected() {
        String tooMany = "/v1/watch?" + "key=a&".repeat(64) + "prefix=b";
        for (String target : List.of(
                tooMany,
                "/v1/watch?key=",
                "/v1/watch?from=-1",
                "/v1/watch?from=x",
                "/v1/watch?from=1&from=2",
                "/v1/watch?wait=61s",
                "/v1/watch?wait=1s&initial",
                "/v1/watch?lock=")) {
            assertThat(server.get(target).status()).as(target).isEqualTo(400);
        }
        assertThat(server.get("/v1/watch?prefix=" + "a".repeat(4_097)).status()).isEqualTo(413);
        assertThat(server.get(tooMany.replace("&prefix=b", "&wait=10ms")).status())
                .isEqualTo(200);
    }

    @Test
    void headRequestReturnsImmediatelyWithoutCreatingAWatch() {
        Response head = server.send("HEAD", "/v1/watch", null);
        assertThat(head.status()).isEqualTo(200);
        assertThat(head.header("content-type")).isEqualTo("text/event-stream; charset=utf-8");
        assertThat(head.header("cache-control")).isEqualTo("no-store");
        assertThat(server.node.watches.size()).isZero();
    }

    @Test
    void watchesAboveTheLimitGet429() {
        Selection none = new Selection(List.of(), List.of());
        WatchLoop loop = server.node.watches.on(task -> {}, server.node);
        List<Watch> all = new ArrayList<>();
        for (int i = 0; i < Watches.WATCHES_MAX; i++) {
            all.add(Objects.requireNonNull(
                    loop.watch(none, -1, false, new CheckedWatcher(none, -1, false, revision -> Map.of()))));
        }
        try {
            assertThat(server.get("/v1/watch").status()).isEqualTo(429);
            assertThat(server.get("/v1/watch?wait=1s").status()).isEqualTo(429);
        } finally {
            all.forEach(Watch::close);
        }
        assertThat(server.get("/v1/watch?wait=1ms").status()).isEqualTo(200);
    }
}
