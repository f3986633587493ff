package io.balsa.client.internal.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import io.balsa.client.internal.net.TransportException;
import io.balsa.client.internal.protocol.IdempotencyKey;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Outcome;
import io.balsa.client.internal.protocol.Precondition;
import io.balsa.client.internal.protocol.WriteId;
import io.balsa.client.internal.write.ModelCluster.Event;
import io.balsa.client.internal.write.ModelCluster.Identity;
import io.balsa.client.internal.write.Verdict.Step;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks every sequence of up to four attempts against a {@link ModelCluster}. The deadline may pass after each. */
final class WriteFateTest {
    private static final Endpoint PROXY = Endpoint.parse("http://proxy:1");

    enum Write {
        PLAIN,
        KEY,
        ID,
        ID_INSTEAD_OF_KEY,
        ID_WITHOUT_STATUS,
        ID_WITHOUT_STATUS_AFTER_EVICTIONS
    }

    @Test
    void neverAppliedTwiceAndNeverFalselyNotAppliedInTwoAttempts() {
        for (Write write : Write.values()) {
            assertThat(explore(write, new ArrayList<>(), 2)).as("sequences").isGreaterThan(100);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("extended")
    void neverAppliedTwiceAndNeverFalselyNotAppliedInFourAttempts(Write write) {
        assertThat(explore(write, new ArrayList<>(), 4))
                .as("sequences")
                .isGreaterThan(write == Write.PLAIN ? 1_000 : 50_000);
    }

    private static int explore(Write write, List<Event> events, int attemptsMax) {
        Run run = new Run(write, events);
        boolean isNotApplied = !run.fate.maybeApplied();
        run.undelivered.forEach(request -> run.cluster.deliver(request, true));
        int applications = run.cluster.applications;
        if (applications > 1 || (isNotApplied && applications > 0) || (run.end == Step.SUCCEED && applications == 0)) {
            throw new AssertionError(
                    write + " " + events + ": applied " + applications + " times, and " + run.result());
        }
        int sequences = 1;
        if (run.end == null && events.size() < attemptsMax) {
            for (Event next : Event.values()) {
                events.add(next);
                sequences += explore(write, events, attemptsMax);
                events.remove(events.size() - 1);
            }
        }
        return sequences;
    }

    /** Failing every write as unknown would be safe too. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            ID, BALSA_PAGE_AS_502 BALSA_PAGE_AS_404 PAGE_404 SERVED, succeeded
            ID, PAGE_200 PAGE_307 PAGE_429 PAGE_FOR_BATCH SERVED, succeeded
            ID, RESPONSE_OVERDUE NOT_SENT, succeeded
            ID, BALSA_PAGE_AS_405 BALSA_PAGE_AS_405 SERVED, succeeded
            ID, REQUEST_DELAYED CONDITION_FAILS, not applied
            ID, NOT_SENT STORE_FULL, not applied
            ID, EVICTED, unknown
            ID_WITHOUT_STATUS_AFTER_EVICTIONS, SERVED SERVED, succeeded
            ID_WITHOUT_STATUS_AFTER_EVICTIONS, RESPONSE_OVERDUE SERVED SERVED, succeeded
            KEY, EVICTED RESPONSE_LOST SERVED, succeeded
            PLAIN, NOT_SENT NO_LEADER BATCH_REJECTED SERVED, succeeded
            PLAIN, NO_LEADER STORE_FULL, not applied
            PLAIN, PAGE_404, unknown
            PLAIN, BALSA_PAGE_AS_405, unknown
            """)
    void endsAsPreciselyAsTheEvidenceAllows(Write write, String events, String result) {
        Run run = new Run(
                write, Arrays.stream(events.split(" ")).map(Event::valueOf).toList());
        assertThat(run.end).isNotNull();
        assertThat(run.result()).isEqualTo(result);
    }

    /** One call, which makes an attempt for each event until it ends. */
    private static final class Run {
        final ModelCluster cluster;
        final WriteFate fate;
        final List<Identity> undelivered = new ArrayList<>();

        @Nullable
        Step end;

        private Runnable overdue = () -> {};

        Run(Write write, List<Event> events) {
            cluster = new ModelCluster(write != Write.ID_WITHOUT_STATUS);
            ServerFeatures features = new ServerFeatures(() -> 0);
            if (write == Write.ID || write == Write.ID_INSTEAD_OF_KEY) {
                features.recordOffer(ModelCluster.reply(200, cluster.index, ""));
            }
            IdempotencyKey key = write == Write.KEY || write == Write.ID_INSTEAD_OF_KEY
                    ? new IdempotencyKey("own", () -> cluster.index)
                    : null;
            Operation<String> put = new Operation<>(
                    "put",
                    null,
                    false,
                    false,
                    () -> new HttpTransport.Request(
                            "PUT", "/v1/kv/k", Precondition.NONE.headers(key), HttpTransport.Request.NO_BODY),
                    null,
                    reply -> "");
            WriteSessions sessions = new WriteSessions(features);
            sessions.end(new WriteId(new UUID(1, 1), 1, 0)); // Saves the time for a random session.
            fate = new WriteFate(put, key, write != Write.PLAIN && write != Write.KEY, sessions);
            for (int i = 0; i < events.size() && end == null; i++) {
                Runnable earlier = overdue;
                overdue = () -> {};
                attempt(events.get(i));
                if (end == null) {
                    earlier.run();
                }
            }
        }

        private void attempt(Event event) {
            WriteFate.Sending sending = fate.begin(PROXY);
            if (event == Event.NOT_SENT) {
                follow(fate.onFailure(new TransportException("refused", false, null)));
                return;
            }
            Identity request = Identity.of(sending.operation().request().get());
            switch (event) {
                case RESPONSE_LOST -> {
                    cluster.deliver(request, true);
                    disconnect();
                }
                case REQUEST_DELAYED -> {
                    undelivered.add(request);
                    disconnect();
                }
                case RESPONSE_OVERDUE -> {
                    HttpTransport.Reply reply = cluster.deliver(request, true);
                    timeOut(() -> receive(sending, reply));
                }
                case REQUEST_OVERDUE -> {
                    undelivered.add(request);
                    timeOut(() -> {
                        undelivered.remove(request);
                        receive(sending, cluster.deliver(request, true));
                    });
                }
                default -> receive(sending, cluster.respond(event, request));
            }
        }

        private void disconnect() {
            follow(fate.onFailure(new TransportException("closed", true, null)));
        }

        private void timeOut(Runnable later) {
            overdue = later;
            end = fate.isRepeatable() ? null : Step.FAIL;
        }

        private void receive(WriteFate.Sending sending, HttpTransport.Reply reply) {
            Verdict verdict = fate.onResponse(sending, reply, Outcome.of(reply));
            follow(verdict.step() == Step.SUCCEED && reply.body().length == 0 ? fate.onUnreadable(reply, "") : verdict);
        }

        private void follow(Verdict verdict) {
            end = verdict.step() == Step.SUCCEED || verdict.step() == Step.FAIL ? verdict.step() : null;
        }

        String result() {
            return end == Step.SUCCEED ? "succeeded" : fate.maybeApplied() ? "unknown" : "not applied";
        }
    }
}
