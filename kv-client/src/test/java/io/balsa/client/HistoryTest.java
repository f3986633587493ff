package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.FakeServer.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Past reads, versions, previous values and history settings: the requests, and the decoding of the responses. */
@Timeout(60)
final class HistoryTest {
    private static final String ON = "{\"enabled\":true,\"maxBytes\":1000,\"maxAgeMillis\":60000,\"bytes\":12,"
            + "\"oldest\":45,\"oldestAgeMillis\":5000,\"revision\":70}";
    private static final String OFF = "{\"enabled\":false,\"revision\":70}";

    private final FakeServer server;
    private final BalsaClient client;

    HistoryTest() throws Exception {
        server = new FakeServer(request -> Response.json(200, ON));
        client = BalsaClient.connect(server.url());
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    private List<String> requests() {
        return server.requests().stream()
                .map(seen -> (seen.method() + " " + seen.target() + " " + seen.body()).strip())
                .toList();
    }

    private static String fields(String key, String value, long revision) {
        return "\"key\":\"%s\",\"value\":\"%s\",\"version\":1,\"createRevision\":%d,\"modRevision\":%d"
                .formatted(key, value, revision, revision);
    }

    @Test
    void getsAtAPastRevisionAreNeverBatched() {
        server.script(request -> Response.json(200, "{" + fields("a", "x", 40) + "}"));
        var reads = IntStream.range(0, 20)
                .mapToObj(i -> client.at(57).getAsync("a"))
                .toList();
        assertThat(reads).map(CompletableFuture::join).allMatch(found -> found.isPresent());
        assertThat(requests()).hasSize(20).containsOnly("GET /v1/kv/a?revision=57");
        server.script(request -> Response.problem(404, "key_not_found", "not_applied", false));
        assertThat(client.at(0).get("a")).isEmpty();
        assertThatIllegalArgumentException().isThrownBy(() -> client.at(-1));
    }

    @Test
    void listAtAFixedRevisionRequestsEveryPageAtThatRevisionEvenAfterAnEmptyPage() {
        RevisionView view = client.history().pin();
        server.script(request -> Response.json(
                200,
                request.target().contains("cursor")
                        ? "{\"items\":[{" + fields("a", "x", 40) + "}],\"more\":false}"
                        : "{\"items\":[],\"more\":true,\"cursor\":\"c\",\"count\":1}"));
        assertThat(view.list(ListQuery.prefix("a").withPageSize(50))).containsExactly(KeyValue.of("a", "x", 40));
        assertThat(view.count(ListQuery.prefix("a")).keys()).isEqualTo(1);
        assertThat(requests())
                .containsExactly(
                        "GET /v1/history",
                        "GET /v1/kv?prefix=a&revision=70&limit=50",
                        "GET /v1/kv?prefix=a&revision=70&limit=50&cursor=c",
                        "GET /v1/kv?prefix=a&revision=70&count");
    }

    @Test
    void pinningReadsToARevisionFailsWhenMvccHistoryIsDisabled() {
        server.script(request -> Response.json(200, OFF));
        assertThatThrownBy(() -> client.history().pin())
                .isInstanceOfSatisfying(
                        NotAppliedException.class, off -> assertThat(off.code()).isEqualTo("history_off"))
                .hasMessageContaining("balsa history on");
    }

    @Test
    void readOfACompactedRevisionFailsWithoutRetryAndReportsTheOldestRevision() {
        server.script(request -> Response.json(
                410, "{\"code\":\"compacted\",\"outcome\":\"not_applied\",\"retryable\":false,\"oldest\":45}"));
        assertThatThrownBy(() -> client.at(3).get("a"))
                .isInstanceOfSatisfying(
                        CompactedException.class,
                        gone -> assertThat(gone.oldest()).isEqualTo(45));
        assertThat(requests()).hasSize(1);
    }

    @Test
    void listingPastVersionsOfAKeyFetchesEveryPage() {
        server.script(request -> Response.json(
                200,
                request.target().contains("cursor")
                        ? "{\"items\":[{\"type\":\"put\",\"revision\":40," + fields("a", "x", 40) + "}],\"oldest\":45}"
                        : "{\"items\":[{\"type\":\"delete\",\"revision\":58,\"key\":\"a\",\"expired\":true}],"
                                + "\"more\":true,\"cursor\":\"c\",\"oldest\":45}"));
        assertThat(client.history().versions("a", CallOption.deadline(Duration.ofHours(1))))
                .containsExactly(new KeyVersion(58, null, true), new KeyVersion(40, KeyValue.of("a", "x", 40), false));
        assertThat(requests())
                .containsExactly(
                        "GET /v1/versions?key=a&limit=100&timeout=60000ms",
                        "GET /v1/versions?key=a&limit=1000&cursor=c&timeout=60000ms");
    }

    @Test
    void enablingCompactingAndDisablingMvccHistorySendTheExpectedRequests() {
        History history = client.history();
        assertThat(history.enable())
                .isEqualTo(new HistoryStatus(true, 70, 45, Duration.ofSeconds(5), 12, 1000, Duration.ofMinutes(1)));
        history.enable(HistoryLimits.unchanged().withMaxBytes(1000).withMaxAge(Duration.ofMinutes(1)));
        history.compact(45);
        server.script(request -> Response.json(200, OFF));
        assertThat(history.disable()).isEqualTo(new HistoryStatus(false, 70, 70, null, 0, 0, Duration.ZERO));
        assertThat(requests())
                .containsExactly(
                        "PUT /v1/history {\"enabled\":true}",
                        "PUT /v1/history {\"enabled\":true,\"maxBytes\":1000,\"maxAge\":\"60s\"}",
                        "POST /v1/history/compact {\"revision\":45}",
                        "PUT /v1/history {\"enabled\":false}");
    }

    @Test
    void aWatchDeliversPreviousValues() throws Exception {
        String events = "{\"type\":\"put\",\"revision\":40," + fields("a", "x", 40) + ",\"previous\":null}\n"
                + "{\"type\":\"delete\",\"revision\":41,\"previous\":{" + fields("a", "x", 40) + "},\"key\":\"a\"}\n";
        BlockingQueue<Change> seen = new LinkedBlockingQueue<>();
        BlockingQueue<TypedChange<String>> typed = new LinkedBlockingQueue<>();
        try (FakeStream stream = new FakeStream((target, out) -> out.raw(events).hang());
                BalsaClient watcher = BalsaClient.connect(stream.url())) {
            Watched what = Watched.key("a").withPrevious().from(40);
            watcher.watch(what, changes -> seen.addAll(changes.changes()));
            assertThat(seen.take()).isEqualTo(Change.put(KeyValue.of("a", "x", 40)));
            assertThat(seen.take()).isEqualTo(Change.delete(Key.of("a"), 41).withPrevious(KeyValue.of("a", "x", 40)));
            assertThat(stream.requests()).containsExactly("/v1/watch?key=a&from=40&previous");

            watcher.typed(Codec.text()).watch(what, (revision, changes) -> typed.addAll(changes));
            assertThat(typed.take().previous()).isEmpty();
            assertThat(typed.take().previous().map(TypedValue::value)).contains("x");
        }
    }

    @Test
    void watchWithPreviousValuesIsRejectedWhenHistoryIsDisabled() throws Exception {
        server.script(request -> Response.problem(409, "history_off", "not_applied", false));
        RecordingListener heard = new RecordingListener();
        client.watch(Watched.key("a").withPrevious(), heard);
        assertThat(heard.next()).startsWith("refused").contains("history_off");
    }
}
