package io.balsa.client.internal.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.ClientInternals;
import io.balsa.client.Consistency;
import io.balsa.client.ManualClock;
import io.balsa.client.NotAppliedException;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.TransportException;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.routing.Endpoints;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Interleaves a write's deadline with its other steps, on one thread. */
final class InvocationTest {
    private static final Duration DEADLINE = Duration.ofNanos(1);

    private final ManualClock clock = new ManualClock();
    private final List<HttpTransport.Exchange> sent = new ArrayList<>();

    @Test
    void deadlineWhileASuccessIsDecodedLeavesTheOutcomeUnknown() {
        Invocation<String> write = start(reply -> {
            clock.advance(DEADLINE);
            return "stored";
        });

        sent.get(0).reply().complete(new HttpTransport.Reply(200, "", "", new byte[] {'{', '}'}));

        assertThatThrownBy(() -> write.result().getNow("")).hasCauseInstanceOf(UnknownOutcomeException.class);
    }

    @Test
    void retryIsNotSentOnceTheDeadlineHasFoundTheWriteNotApplied() {
        Invocation<String> write = start(reply -> "stored");
        sent.get(0).reply().completeExceptionally(new TransportException("connection refused", false, null));
        assertThat(clock.delays()).as("the deadline and the backoff").hasSize(2);
        write.result().beforeCompletion(() -> clock.advance(ManualClock.BACKOFF_MAX));

        clock.advance(DEADLINE);

        assertThatThrownBy(() -> write.result().getNow("")).hasCauseInstanceOf(NotAppliedException.class);
        assertThat(sent).hasSize(1);
    }

    private Invocation<String> start(Operation.Decoder<String> decoder) {
        var request = new HttpTransport.Request("PUT", "/v1/kv/k", Map.of(), HttpTransport.Request.NO_BODY);
        Endpoints endpoints = Endpoints.only(Endpoint.parse("http://unused.invalid:1"));
        HttpTransport transport = new RecordingTransport();
        Invocation<String> write = new Invocation<>(
                new Call<>(
                        new Operation<>("put", null, false, false, () -> request, null, decoder),
                        new CallOptions(DEADLINE, Consistency.LINEARIZABLE, null, null, null, () -> 0, false)),
                AttemptPolicy.ORDINARY,
                endpoints,
                (endpoint, operation, cluster) -> transport.open(endpoint, request),
                ClientInternals.shared(endpoints, transport, clock));
        write.start();
        return write;
    }

    private final class RecordingTransport implements HttpTransport {
        @Override
        public Exchange open(Endpoint endpoint, Request request) {
            return new RecordedExchange();
        }

        @Override
        public Stream stream(Endpoint endpoint, Request request) {
            throw new AssertionError("a write opens no stream");
        }

        @Override
        public void close() {}
    }

    private final class RecordedExchange implements HttpTransport.Exchange {
        private final CompletableFuture<HttpTransport.Reply> reply = new CompletableFuture<>();

        @Override
        public void start() {
            sent.add(this);
        }

        @Override
        public CompletableFuture<HttpTransport.Reply> reply() {
            return reply;
        }

        @Override
        public boolean maybeSent() {
            return sent.contains(this);
        }

        @Override
        public void abort() {}

        @Override
        public boolean abortUnsent(String why) {
            return false;
        }
    }
}
