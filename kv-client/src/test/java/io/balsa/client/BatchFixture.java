package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.client.FakeServer.Request;
import io.balsa.client.FakeServer.Response;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A base class for batching tests. Its server delays the first response, so that the calls made meanwhile form one
 * batch.
 */
@ParameterizedClass(name = "write sessions: {0}")
@ValueSource(booleans = {true, false})
public abstract class BatchFixture {
    static final String WRITTEN =
            "{\"status\":200,\"key\":\"k\",\"version\":2,\"createRevision\":1,\"modRevision\":57}";

    public final CountDownLatch releaseFirst = new CountDownLatch(1);
    public final CountDownLatch firstArrived = new CountDownLatch(1);
    final List<AutoCloseable> opened = new ArrayList<>();

    /** Loads the client's classes. On a busy machine, that could make a test's first request look stalled. */
    @BeforeAll
    static void warmUp() throws Exception {
        try (FakeServer server = new FakeServer(BatchFixture::allWritten);
                BalsaClient client = BalsaClient.connect(server.url())) {
            client.put("k", "v");
        }
    }

    @Parameter
    boolean usesSessions;

    @AfterEach
    void closeAll() throws Exception {
        releaseFirst.countDown();
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    /** Waits until the server has received the call's request, and asserts that the call is still pending. */
    public void awaitInFlight(CompletableFuture<?> call) throws InterruptedException {
        awaitInFlight(call, firstArrived);
    }

    static void awaitInFlight(CompletableFuture<?> call, CountDownLatch arrived) throws InterruptedException {
        arrived.await();
        assertThat(call).isNotDone();
    }

    public static void awaitQuietly(CountDownLatch latch) {
        try {
            assertThat(latch.await(20, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    public static <E extends Throwable> E failure(Class<E> type, CompletableFuture<?> call) {
        var wrapped = catchThrowableOfType(CompletionException.class, call::join);
        assertThat(wrapped).isNotNull();
        assertThat(wrapped.getCause()).isExactlyInstanceOf(type);
        return Objects.requireNonNull(type.cast(wrapped.getCause()));
    }

    static String result(int status, String code, String outcome, boolean retryable) {
        return Response.problem(status, code, outcome, retryable).body();
    }

    static Response allWritten(Request request) {
        return request.method().equals("POST")
                ? Response.json(
                        200,
                        "{\"results\":[" + String.join(",", Collections.nCopies(operations(request), WRITTEN)) + "]}")
                : Response.written(57);
    }

    static boolean isBinary(Request request) {
        return request.header("Content-Type").equals(FakeServer.BINARY_BATCH);
    }

    static int operations(Request request) {
        if (isBinary(request)) {
            return ByteBuffer.wrap(request.body().getBytes(StandardCharsets.ISO_8859_1))
                    .getInt(4);
        }
        return request.method().equals("POST") ? request.body().split("\"op\":", -1).length - 1 : 1;
    }

    /**
     * Starts a server that delays its first response until {@link #releaseFirst} opens, and uses {@code next} for the
     * rest.
     */
    public FakeServer serverHoldingFirstResponse(FakeServer.Script next) throws Exception {
        return serverHoldingFirstResponse(firstArrived, releaseFirst, next);
    }

    FakeServer serverHoldingFirstResponse(CountDownLatch arrived, CountDownLatch release, FakeServer.Script next)
            throws Exception {
        AtomicBoolean first = new AtomicBoolean(true);
        return server(request -> {
            if (first.getAndSet(false)) {
                arrived.countDown();
                release.await();
                return request.method().equals("GET") ? Response.found("k", "v", 57) : Response.written(57);
            }
            return next.respond(request);
        });
    }

    public FakeServer server(FakeServer.Script script) throws Exception {
        FakeServer server = new FakeServer(script);
        opened.add(server);
        return server;
    }

    public BalsaClient client(String... urls) {
        BalsaClient client = BalsaClient.builder()
                .endpoints(urls)
                .writeSessions(usesSessions)
                .build();
        opened.add(0, client);
        return client;
    }
}
