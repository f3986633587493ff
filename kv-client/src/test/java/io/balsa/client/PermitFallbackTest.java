package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.FakeServer.Request;
import io.balsa.client.FakeServer.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Semaphores and read locks where the transaction that takes a permit cannot run. */
@Timeout(120)
final class PermitFallbackTest {
    private static final Duration LONG = Duration.ofMinutes(30);
    private static final Response UNSUPPORTED = Response.problem(501, "not_known_to_all", "not_applied", false);

    /** So many that the test would time out before each could have its own attempt. */
    private static final int ACQUISITIONS = 15;

    private final FakeLocks locks = new FakeLocks();
    private final AtomicLong revision = new AtomicLong(1_000);

    @ParameterizedTest
    @ValueSource(strings = {"semaphore", "read"})
    void aTransactionThatAProxyRejectsIsReplacedByAFencedAppendAndNotTriedEachTime(String recipe) throws IOException {
        try (FakeServer server = new FakeServer(request -> isTxn(request) ? Response.html(403) : respond(request));
                BalsaClient client = connect(server)) {
            for (int i = 0; i < ACQUISITIONS; i++) {
                try (Permit permit = acquire(client, recipe)) {
                    assertThat(permit.isAlive()).isTrue();
                }
            }

            List<Request> sent = server.calls();
            assertThat(sent.stream().filter(PermitFallbackTest::isAppend))
                    .isNotEmpty()
                    .allMatch(append -> !append.header("If-Fence").isEmpty());
            assertThat(sent.stream()
                            .filter(PermitFallbackTest::isTxn)
                            .map(txn -> txn.header("Idempotency-Key"))
                            .distinct())
                    .hasSizeLessThan(ACQUISITIONS);
        }
    }

    @Test
    void aReaderThatMustPassTheHeadOfTheQueueGetsItsLeaseFirst() throws IOException {
        try (FakeServer server = new FakeServer(request -> isTxn(request) ? UNSUPPORTED : respond(request));
                BalsaClient client = connect(server);
                Permit _ = acquire(client, "read")) {
            assertThat(server.calls())
                    .extracting(request -> request.target().replaceFirst("(/v1/[a-z]+).*", "$1"))
                    .startsWith("/v1/txn", "/v1/leases", "/v1/locks", "/v1/kv");
        }
    }

    @Test
    void aReaderWhoseSecondTransactionIsRejectedStillGetsTheLockWithoutTimeToWait() throws IOException {
        Response notFree = Response.json(200, "{\"succeeded\":false,\"revision\":1,\"results\":[]}");
        FakeServer.Script script = request ->
                !isTxn(request) ? respond(request) : request.body().contains("unlock") ? UNSUPPORTED : notFree;
        try (FakeServer server = new FakeServer(script);
                BalsaClient client = connect(server);
                Permit permit = client.readWriteLock("job").ttl(LONG).acquireRead(Duration.ZERO)) {
            assertThat(permit.isAlive()).isTrue();
        }
    }

    @Test
    @Tag("extended")
    void aTransactionThatOnlyGetsErrorPagesUntilItsDeadlineIsReplacedToo() throws IOException {
        try (FakeServer server = new FakeServer(request -> isTxn(request) ? Response.html(502) : respond(request));
                BalsaClient client = BalsaClient.builder()
                        .endpoints(server.url())
                        .deadline(Duration.ofSeconds(2))
                        .build();
                Permit permit = acquire(client, "read")) {
            assertThat(permit.isAlive()).isTrue();
        }
    }

    private static BalsaClient connect(FakeServer server) {
        return BalsaClient.builder()
                .endpoints(server.url())
                .deadline(LONG)
                .batching(false)
                .build();
    }

    private static Permit acquire(BalsaClient client, String recipe) {
        return recipe.equals("read")
                ? client.readWriteLock("job").ttl(LONG).acquireRead(LONG)
                : client.semaphore("job", 1).ttl(LONG).acquire(LONG);
    }

    private static boolean isTxn(Request request) {
        return request.target().startsWith("/v1/txn");
    }

    private static boolean isAppend(Request request) {
        return request.target().startsWith("/v1/kv") && request.method().equals("POST");
    }

    /** Responds like a cluster in which no permit is taken, and whose lock has only readers. */
    private Response respond(Request request) throws InterruptedException {
        if (isAppend(request)) {
            return Response.written(revision.incrementAndGet());
        }
        if (request.target().startsWith("/v1/kv")) {
            return Response.json(200, "{\"items\":[],\"revision\":1}");
        }
        Response response = request.target().startsWith("/v1/leases?")
                ? Response.json(201, "{\"lease\":" + revision.incrementAndGet() + ",\"ttlMillis\":3000}")
                : locks.respond(request);
        String body = response.body().replace(":3000", ":" + LONG.toMillis()).replace("\"here\"", "\"reader\"");
        return new Response(response.status(), response.headers(), body);
    }
}
