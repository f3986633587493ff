package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.client.FakeServer.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A write under an idempotency key is applied once, however late it is repeated. */
final class IdempotentWriteTest {
    private static final Response FORGOTTEN = Response.problem(409, "idempotency_key_forgotten", "unknown", false);
    private static final Response STATUS = Response.json(
            200,
            "{\"id\":\"n1\",\"role\":\"leader\",\"term\":2,\"commitIndex\":95,\"lastApplied\":95,\"revision\":90,\"version\":\"x\"}");

    private final List<AutoCloseable> opened = new ArrayList<>();

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @Test
    void unknownOutcomeIsRetriedWithTheSameIdempotencyKey() throws Exception {
        AtomicInteger count = new AtomicInteger();
        FakeServer server = server(request -> switch (count.getAndIncrement()) {
            case 0 -> Response.drop();
            case 1 -> Response.problem(504, "commit_timeout", "unknown", true);
            default -> Response.written(57);
        });
        BalsaClient client = client(server.url());
        assertThat(client.put("k", "v", CallOption.exactlyOnce()).modRevision()).isEqualTo(57);
        client.put("k", "v", CallOption.exactlyOnce());
        List<String> keys = server.requests().stream()
                .map(seen -> seen.header("Idempotency-Key"))
                .toList();
        assertThat(keys).hasSize(4);
        assertThat(keys.get(0)).matches("[0-9a-f]{32}").isEqualTo(keys.get(1)).isEqualTo(keys.get(2));
        assertThat(keys.get(3)).isNotEqualTo(keys.get(0));
    }

    /** By that the servers tell a new key from one that they have forgotten. */
    @Test
    void retriesKeepTheIdempotencySinceRevisionOfTheFirstAttempt() throws Exception {
        AtomicInteger count = new AtomicInteger();
        FakeServer server = server(request -> switch (count.getAndIncrement()) {
            case 1 -> Response.found("k", "v", 41).with("Kv-Revision", "41");
            case 2 -> Response.drop();
            case 3 -> Response.problem(504, "commit_timeout", "unknown", true).with("Kv-Revision", "60");
            default -> Response.written(61);
        });
        BalsaClient client = client(server.url());
        client.put("k", "v", CallOption.exactlyOnce());
        client.get("k");
        client.put("k", "v", CallOption.exactlyOnce());
        client.put("k", "v", CallOption.exactlyOnce());
        client.put("k", "v");
        assertThat(server.requests().stream().map(seen -> seen.header("Idempotency-Since")))
                .containsExactly("0", "", "41", "41", "41", "60", "");
    }

    @Test
    void retryStopsWithUnknownOutcomeIfTheServerEvictedTheIdempotencyKey() throws Exception {
        AtomicInteger count = new AtomicInteger();
        FakeServer server = server(request -> count.getAndIncrement() == 0 ? Response.drop() : FORGOTTEN);
        UnknownOutcomeException failure = catchThrowableOfType(
                UnknownOutcomeException.class, () -> client(server.url()).put("k", "v", CallOption.exactlyOnce()));
        assertThat(failure.code()).isEqualTo("idempotency_key_forgotten");
        assertThat(server.requests()).hasSize(2);
    }

    @Test
    void aNewCandidateAlsoRetriesWithTheCurrentRevision() throws Exception {
        CompletableFuture<String> retried = new CompletableFuture<>();
        FakeServer server = server(request -> {
            if (request.header("Idempotency-Since").equals("90")) {
                retried.complete(request.target());
            }
            return request.target().startsWith("/v1/status") ? STATUS : FORGOTTEN;
        });

        var _ = client(server.url()).elect("job", "a", _ -> {});

        assertThat(retried).succeedsWithin(Duration.ofSeconds(20)).asString().startsWith("/v1/locks");
    }

    /** The client was idle while others wrote much, or has only just begun. */
    @Test
    void firstAttemptRejectedForAnOldIdempotencySinceIsRetriedWithTheCurrentRevision() throws Exception {
        FakeServer server = server(request -> {
            if (request.target().startsWith("/v1/status")) {
                return STATUS;
            }
            return request.header("Idempotency-Since").equals("90") ? Response.written(91) : FORGOTTEN;
        });
        assertThat(client(server.url()).put("k", "v", CallOption.exactlyOnce()).modRevision())
                .isEqualTo(91);
        assertThat(server.requests().stream()
                        .map(seen -> seen.header("Idempotency-Key"))
                        .filter(key -> !key.isEmpty())
                        .distinct())
                .hasSize(1);
    }

    private FakeServer server(FakeServer.Script script) throws Exception {
        FakeServer server = new FakeServer(script).scriptingEverything();
        opened.add(server);
        return server;
    }

    private BalsaClient client(String... urls) {
        BalsaClient client =
                BalsaClient.builder().endpoints(urls).writeSessions(false).build();
        opened.add(0, client);
        return client;
    }
}
