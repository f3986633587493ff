package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.FakeServer.Request;
import io.balsa.client.FakeServer.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The requests and outcomes of {@code update} with a function. */
@Timeout(120)
final class UpdateLoopTest {
    private static final Response CONFLICT = Response.problem(412, "precondition_failed", "not_applied", false);
    private static final Duration DEADLINE = Duration.ofMinutes(10);

    private final ManualClock clock = new ManualClock();
    private final AtomicInteger applications = new AtomicInteger();
    private final FakeServer server;
    private final BalsaClient client;

    UpdateLoopTest() throws IOException {
        server = new FakeServer(_ -> CONFLICT);
        client = clock.client(server.url())
                .deadline(DEADLINE)
                .consistency(Consistency.STALE)
                .writeSessions(false)
                .build();
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    private void respondToWrites(Supplier<Response> response) {
        server.script(request -> request.method().equals("GET") ? Response.found("k", "v", 7) : response.get());
    }

    private String append(Optional<String> current) {
        return current.orElseThrow() + applications.incrementAndGet();
    }

    private List<Request> writes() {
        return server.calls().stream()
                .filter(request -> !request.method().equals("GET"))
                .toList();
    }

    /** Runs the call on another thread, and skips its pauses. */
    private CompletableFuture<KeyValue> finish(Supplier<KeyValue> call) {
        CompletableFuture<KeyValue> result = CompletableFuture.supplyAsync(call, Thread::startVirtualThread);
        Await.until(() -> {
            clock.advance(Duration.ofMillis(20));
            return result.isDone();
        });
        return result;
    }

    @Test
    void conflictStartsAnotherRoundWithANewIdempotencyKey() {
        respondToWrites(() -> applications.get() == 1 ? CONFLICT : Response.written(9));

        assertThat(finish(() -> client.update("k", this::append)).join().valueText())
                .isEqualTo("v2");

        assertThat(writes()).allMatch(write -> write.header("If-Match").equals("\"7\""));
        assertThat(writes().stream()
                        .map(write -> write.header("Idempotency-Key"))
                        .distinct())
                .hasSize(2);
        assertThat(server.calls()).noneMatch(request -> request.target().contains("stale"));
    }

    @Test
    void lostResponseRetriesTheSameWriteWithoutCallingTheFunction() {
        respondToWrites(() -> writes().size() == 1 ? Response.drop() : Response.written(9));

        assertThat(finish(() -> client.update("k", this::append)).join().modRevision())
                .isEqualTo(9);

        assertThat(applications).hasValue(1);
    }

    @Test
    void unknownOutcomeEndsTheCall() {
        respondToWrites(() -> writes().size() == 1
                ? Response.drop()
                : Response.problem(409, "idempotency_key_forgotten", "unknown", false));

        assertThatThrownBy(finish(() -> client.update("k", this::append))::join)
                .hasCauseInstanceOf(UnknownOutcomeException.class);

        assertThat(applications).hasValue(1);
    }

    @Test
    void noRoundStartsJustBeforeTheDeadline() {
        respondToWrites(() -> CONFLICT);

        CompletableFuture<KeyValue> result = finish(() -> client.update("k", current -> {
            clock.advance(DEADLINE.multipliedBy(46).dividedBy(100));
            return append(current);
        }));

        assertThat(result.exceptionNow())
                .isInstanceOf(NotAppliedException.class)
                .hasFieldOrPropertyWithValue("code", "deadline")
                .hasMessageContaining("conflicts with other writers: 2");
        assertThat(applications).hasValue(2);
    }

    @Test
    void invalidCallsWriteNothing() {
        respondToWrites(() -> Response.written(9));

        assertThatThrownBy(() -> client.update("k", this::append, CallOption.idempotencyKey("mine")))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> client.update("k", _ -> null)).hasMessage("the function returned null");
        // The function's own exception must not be taken for a conflict.
        PreconditionFailedException own = new PreconditionFailedException("of another key", 1);
        assertThatThrownBy(() -> client.update("k", _ -> {
                    throw own;
                }))
                .isSameAs(own);
        assertThat(writes()).isEmpty();
    }
}
