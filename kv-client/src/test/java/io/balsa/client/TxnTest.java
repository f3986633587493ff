package io.balsa.client;

import static io.balsa.client.Txn.absent;
import static io.balsa.client.Txn.createRevision;
import static io.balsa.client.Txn.delete;
import static io.balsa.client.Txn.get;
import static io.balsa.client.Txn.increment;
import static io.balsa.client.Txn.modRevision;
import static io.balsa.client.Txn.present;
import static io.balsa.client.Txn.put;
import static io.balsa.client.Txn.value;
import static io.balsa.client.Txn.version;
import static io.balsa.client.Txn.when;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.client.FakeServer.Request;
import io.balsa.client.FakeServer.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Transactions, appends and counters: what is sent, how the answer is read, and what is repeated. */
final class TxnTest {
    private static final Txn ONE = when().then(put("a", "x"));
    private static final String DONE = """
            {"succeeded":true,"revision":58,"results":[
            {"key":"a","version":1,"createRevision":58,"modRevision":58}]}""";

    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @Test
    void transactionIsSerializedInTheDocumentedFormat() throws Exception {
        FakeServer server =
                server(request -> Response.json(200, "{\"succeeded\":false,\"revision\":58,\"results\":[null]}"));
        client(server)
                .commit(when(modRevision("a", 57), absent("b"), present("c"), createRevision("d", 3), version("e", 4))
                        .then(put("a", "x\n\"é\""), delete("b"))
                        .then(increment("n", -1), put(Key.of("raw"), new byte[] {-1, 0}))
                        .otherwise(get("a")));
        Request request = server.requests().get(0);
        assertThat(request.method() + " " + request.target()).isEqualTo("POST /v1/txn");
        assertThat(request.header("Content-Type")).isEqualTo("application/json");
        assertThat(request.body())
                .isEqualTo("{\"if\":[{\"key\":\"a\",\"modRevision\":57},{\"key\":\"b\",\"exists\":false},"
                        + "{\"key\":\"c\",\"exists\":true},{\"key\":\"d\",\"createRevision\":3},{\"key\":\"e\",\"version\":4}],"
                        + "\"then\":[{\"put\":{\"key\":\"a\",\"value\":\"x\\u000a\\\"é\\\"\"}},{\"delete\":{\"key\":\"b\"}},"
                        + "{\"incr\":{\"key\":\"n\",\"by\":-1}},"
                        + "{\"put\":{\"key\":\"raw\",\"value\":\"/wA=\",\"encoding\":\"base64\"}}],"
                        + "\"else\":[{\"get\":{\"key\":\"a\"}}]}");
    }

    @Test
    void conditionOnAValueTakesTextAndBytes() throws Exception {
        FakeServer server = server(request -> Response.json(200, DONE));
        client(server)
                .commit(when(value("a", "é"), value(Key.of("b"), new byte[] {-1}))
                        .then(put("a", "x")));
        assertThat(server.requests().get(0).body())
                .startsWith(
                        "{\"if\":[{\"key\":\"a\",\"value\":\"é\"},{\"key\":\"b\",\"value\":\"/w==\",\"encoding\":\"base64\"}]");
    }

    @Test
    void txnResultExposesATypedResultForEachOperationByIndex() throws Exception {
        // The results first: a server may write the members in any order.
        FakeServer server = server(request -> Response.json(200, """
                {"results":[
                {"key":"a","version":3,"createRevision":9,"modRevision":58},
                {"deleted":1},{"deleted":0},{"value":42},null,
                {"key":"f","value":"/w==","encoding":"base64","version":1,"createRevision":5,"modRevision":5,"new":[{}]}
                ],"revision":58,"more":{"a":1},"succeeded":true}"""));
        TxnResult result = client(server)
                .commit(when().then(put("a", "x"), delete("b"), delete("c"), increment("d", 2), get("e"), get("f")));
        assertThat(result.succeeded()).isTrue();
        assertThat(result.revision()).isEqualTo(58);
        assertThat(result.size()).isEqualTo(6);
        assertThat(result.put(0)).isEqualTo(new PutResult(false, 3, 9, 58));
        assertThat(result.deleted(1)).isTrue();
        assertThat(result.deleted(2)).isFalse();
        assertThat(result.number(3)).isEqualTo(42);
        assertThat(result.get(4)).isEmpty();
        assertThat(result.get(5).orElseThrow().valueBytes()).containsExactly(0xff);
        assertThatThrownBy(() -> result.number(0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("put a");
        assertThatThrownBy(() -> result.get(6))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("has size 6");
    }

    @Test
    void failedConditionReturnsTheResultsOfTheElseBranch() throws Exception {
        FakeServer server = server(request -> Response.json(200, """
                {"succeeded":false,"revision":60,"results":[{"value":7}]}"""));
        TxnResult result =
                client(server).commit(when(absent("a")).then(put("a", "x")).otherwise(increment("lost", 1)));
        assertThat(result.succeeded()).isFalse();
        assertThat(result.number(0)).isEqualTo(7);
    }

    /** By itself: nobody has to ask for it. */
    @Test
    void retrySendsTheSameIdempotencyHeadersAsTheFirstAttempt() throws Exception {
        AtomicInteger count = new AtomicInteger();
        FakeServer server = server(request -> switch (count.getAndIncrement()) {
            case 0 -> Response.found("k", "v", 41).with("Kv-Revision", "41");
            case 1 -> Response.drop();
            case 2 -> Response.problem(504, "commit_timeout", "unknown", true).with("Kv-Revision", "60");
            default -> Response.json(200, DONE);
        });
        BalsaClient client = BalsaClient.builder()
                .endpoints(server.url())
                .writeSessions(false)
                .build();
        opened.add(0, client);
        client.get("k");
        assertThat(client.commit(ONE).put(0).created()).isTrue();
        List<Request> attempts = server.requests().subList(1, 4);
        assertThat(attempts)
                .extracting(seen -> seen.header("Idempotency-Key"))
                .containsOnly(attempts.get(0).header("Idempotency-Key"));
        assertThat(attempts.get(0).header("Idempotency-Key")).matches("[0-9a-f]{32}");
        assertThat(attempts)
                .extracting(seen -> seen.header("Idempotency-Since"))
                .containsOnly("41");
        assertThat(attempts)
                .extracting(Request::body)
                .containsOnly(attempts.get(0).body());
        client.commit(ONE);
        client.commit(ONE, CallOption.idempotencyKey("mine"));
        assertThat(server.requests().get(4).header("Idempotency-Key"))
                .isNotEqualTo(attempts.get(0).header("Idempotency-Key"));
        assertThat(server.requests().get(5).header("Idempotency-Key")).isEqualTo("mine");
    }

    @Test
    void lostResponseThrowsUnknownOutcomeAndRejectionThrowsNotApplied() throws Exception {
        assertOutcomeIsUnknownWithoutResponse(client -> client.commitAsync(ONE));
        assertOutcomeIsUnknownWithoutResponse(client -> client.appendAsync("q/", "x"));
        assertOutcomeIsUnknownWithoutResponse(client -> client.counter("n").addAsync(1));
        FakeServer strict = server(request -> Response.problem(409, "not_a_number", "not_applied", false));
        var refused = catchThrowableOfType(
                NotAppliedException.class, () -> client(strict).counter("n").add(1));
        assertThat(refused.code()).isEqualTo("not_a_number");
        assertThat(strict.requests()).hasSize(1);
    }

    @Test
    void malformedTxnResponseIsAnUnknownOutcome() throws Exception {
        for (String odd : List.of(
                "{\"revision\":58,\"results\":[]}",
                "{\"succeeded\":true,\"revision\":58,\"results\":[]}",
                "{\"succeeded\":true,\"revision\":58,\"results\":[null]}",
                "{\"succeeded\":true,\"revision\":58,\"results\":[{\"value\":1},{\"value\":1}]}",
                "{\"succeeded\":true,\"results\":[{\"version\":1,\"createRevision\":58,\"modRevision\":58}]}")) {
            FakeServer server = server(request -> Response.json(200, odd));
            assertThatThrownBy(() -> client(server).commit(ONE))
                    .as(odd)
                    .isInstanceOf(UnknownOutcomeException.class)
                    .hasMessageContaining("200, but ");
        }
    }

    @Test
    void appendUnderAPrefixReturnsTheServerGeneratedSequentialKey() throws Exception {
        String key = "queue/00000000000000000058";
        FakeServer server = server(request ->
                Response.json(201, "{\"key\":\"" + key + "\",\"version\":1,\"createRevision\":58,\"modRevision\":58}"));
        BalsaClient client = client(server);
        assertThat(client.append("queue/", "job")).isEqualTo(new AppendResult(Key.of(key), 58));
        assertThat(client.appendAsync(Key.of("queue-"), new byte[] {'j'}).join().revision())
                .isEqualTo(58);
        assertThat(server.requests())
                .extracting(seen -> seen.method() + " " + seen.target() + " " + seen.body())
                .containsExactly("POST /v1/kv?key=queue%2F job", "POST /v1/kv/queue- j");
        assertThat(server.requests()).allMatch(seen -> seen.writeId().length() == 64);
    }

    @Test
    void counterReturnsItsValueTreatsAMissingKeyAsZeroAndRejectsNonNumbers() throws Exception {
        FakeServer server = server(request -> request.method().equals("POST")
                ? Response.json(200, "{\"succeeded\":true,\"revision\":58,\"results\":[{\"value\":42}]}")
                : Response.found("n", "42", 58));
        Counter counter = client(server).counter("n");
        assertThat(counter.add(2)).isEqualTo(42);
        assertThat(counter.addAsync(2).join()).isEqualTo(42);
        assertThat(counter.get()).isEqualTo(42);
        assertThat(counter.getAsync().join()).isEqualTo(42);
        server.script(request -> Response.problem(404, "key_not_found", "not_applied", false));
        assertThat(counter.get()).isZero();
        server.script(request -> Response.found("n", "+42", 58));
        assertThat(catchThrowableOfType(NotAppliedException.class, counter::get).code())
                .isEqualTo("not_a_number");
        assertThat(catchThrowableOfType(
                        CompletionException.class, () -> counter.getAsync().join()))
                .hasCauseInstanceOf(NotAppliedException.class);
    }

    @Test
    void invalidArgumentsAreRejectedLocally() {
        assertThatThrownBy(() -> modRevision("a", -1)).hasMessageContaining("got -1");
        assertThatThrownBy(() -> Txn.present(Key.of(new byte[] {-1})).forPrefix())
                .hasMessageContaining("UTF-8");
        assertThatThrownBy(() -> put("a", "\ud800")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void txnBuilderIsImmutable() {
        Txn first = when().then(put("a", "x"));
        first.then(delete("b"));
        assertThat(first).hasToString("when [] then [put a] otherwise []");
    }

    private FakeServer server(FakeServer.Script script) throws Exception {
        FakeServer server = new FakeServer(script);
        opened.add(server);
        return server;
    }

    private BalsaClient client(FakeServer server) {
        BalsaClient client = BalsaClient.connect(server.url());
        opened.add(0, client);
        return client;
    }

    private void assertOutcomeIsUnknownWithoutResponse(Function<BalsaClient, CompletableFuture<?>> call)
            throws Exception {
        ManualClock clock = new ManualClock();
        try (BalsaClient client =
                clock.client(server(request -> Response.drop()).url()).build()) {
            CompletableFuture<?> result = call.apply(client);
            clock.awaitBackoff();
            clock.advance(Duration.ofMinutes(1));
            assertThatThrownBy(result::join).hasCauseInstanceOf(UnknownOutcomeException.class);
        }
    }
}
