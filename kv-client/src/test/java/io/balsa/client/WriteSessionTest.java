package io.balsa.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.FakeServer.Response;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class WriteSessionTest {
    private final Queue<Response> statuses = new ConcurrentLinkedQueue<>();
    private final Queue<Response> writes = new ConcurrentLinkedQueue<>();
    private final FakeServer server;
    private final BalsaClient client;

    WriteSessionTest() throws IOException {
        server = new FakeServer(request -> request.method().equals("GET")
                        ? Objects.requireNonNullElse(statuses.poll(), Response.status(7, "http://127.0.0.1:1"))
                        : Objects.requireNonNullElse(writes.poll(), Response.written(1)))
                .scriptingEverything();
        client = BalsaClient.builder()
                .endpoints(server.url())
                .deadline(Duration.ofMinutes(1))
                .discovery(false)
                .build();
    }

    @AfterEach
    void close() {
        client.close();
        server.close();
    }

    /** Returns the sequence number and log index of each request, which must have one digit. */
    private List<String> sent() {
        return server.calls().stream()
                .filter(request -> !request.method().equals("GET"))
                .map(FakeServer.Request::writeId)
                .map(id -> id.isEmpty() ? "none" : id.replaceFirst(".{32}0{15}(.)0{15}(.)", "$1@$2"))
                .toList();
    }

    @Test
    void firstWriteWaitsForAStatusAndKeepsItsId() {
        statuses.addAll(List.of(Response.html(502), Response.html(502)));
        writes.addAll(List.of(Response.drop(), Response.html(504).with("Kv-Write-Since", "9")));
        client.put("k", "v");
        assertThat(sent()).containsExactly("1@7", "1@7", "1@7");
    }

    @Test
    void forgottenWriteIsNotSentAgain() {
        writes.add(Response.problem(409, "write_forgotten", "unknown", false));
        assertThatThrownBy(() -> client.put("k", "v")).isInstanceOf(UnknownOutcomeException.class);
        assertThat(sent()).hasSize(1);
    }

    @Test
    void exactlyOnceOptionDoesNotRepeatAWriteThatCannotCarryAKey() {
        CallOption once = CallOption.exactlyOnce();
        for (Runnable write : List.<Runnable>of(
                () -> client.access().deleteRole("r", once),
                () -> client.history().compact(1, once),
                () -> client.removeMember("n2", null, once))) {
            writes.add(Response.drop());
            assertThatThrownBy(write::run).isInstanceOf(UnknownOutcomeException.class);
        }
        assertThat(sent()).hasSize(3);
    }

    @Test
    void storedRejectionResolvesALostResponse() {
        writes.addAll(List.of(Response.drop(), Response.problem(404, "lease_not_found", "not_applied", false)));
        assertThatThrownBy(() -> client.put("k", "v")).isInstanceOf(NotAppliedException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyAMemberProvesThatAnAttemptWasTurnedAway(boolean isMember) {
        if (isMember) {
            statuses.add(Response.status(7, server.url()));
        }
        writes.add(Response.problem(503, "no_leader", "not_applied", true));
        writes.add(Response.problem(401, "unauthenticated", "not_applied", false));
        assertThatThrownBy(() -> client.put("k", "v"))
                .isInstanceOf(isMember ? NotAppliedException.class : UnknownOutcomeException.class);
    }

    @Test
    void balsasOwn405AsAnErrorPageKeepsTheId() {
        writes.add(Response.problem(405, "method_not_allowed", "not_applied", false));
        client.put("k", "v");
        assertThat(sent()).containsExactly("1@7", "1@7");
    }

    @ParameterizedTest
    @CsvSource({"501, not_known_to_all", "400, bad_request"})
    void rejectedWriteIsNotSentAgainWithoutItsId(int status, String code) {
        writes.add(Response.problem(status, code, "not_applied", false));
        assertThatThrownBy(() -> client.put("k", "v")).isInstanceOf(NotAppliedException.class);
        assertThat(sent()).containsExactly("1@7");
    }

    @Test
    void onlyTheCallersOwnKeyReplacesTheId() {
        client.put("k", "v", CallOption.idempotencyKey("own"));
        client.put("k", "v", CallOption.exactlyOnce());
        assertThat(sent()).containsExactly("none", "1@7");
        assertThat(server.calls().stream().map(call -> call.header("Idempotency-Key")))
                .containsExactly("own", "");
    }

    @Test
    void sessionIsReusedAndOnlyAnIdleClientQueriesTheStatus() {
        ManualClock clock = new ManualClock();
        statuses.addAll(List.of(Response.status(3, server.url()), Response.status(5, server.url())));
        try (BalsaClient timed =
                clock.client(server.url()).writeSessions(true).discovery(false).build()) {
            timed.put("k", "v");
            timed.put("k", "v");
            clock.advance(Duration.ofSeconds(61));
            timed.put("k", "v");
        }
        assertThat(sent()).containsExactly("1@3", "2@3", "3@5");
    }
}
