package io.balsa.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallInfo;
import io.balsa.client.CallObserver;
import io.balsa.client.LeaseLoss;
import io.balsa.client.PreconditionFailedException;
import io.balsa.client.UnknownOutcomeException;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ClientMetricsTest {
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

    private double counted(String name, String... tags) {
        return registry.get(name).tags(tags).counter().count();
    }

    @Test
    void callsAreTimedByKindAndOutcomeAndServer() throws Exception {
        try (SingleKeyServer server = new SingleKeyServer()) {
            try (BalsaClient client = BalsaClient.builder()
                    .writeSessions(false)
                    .endpoints(server.url())
                    .observer(ClientMetrics.in(registry))
                    .build()) {
                client.get("k");
                client.get("k");
                assertThatThrownBy(() -> client.create("k", "v")).isInstanceOf(PreconditionFailedException.class);
                assertThat(registry.get("balsa.client.connections")
                                .tag("server", server.url())
                                .gauge()
                                .value())
                        .isEqualTo(1);
            }
            Timer gets = registry.get("balsa.client.calls")
                    .tags("kind", "get", "outcome", "done", "code", "none", "server", server.url())
                    .timer();
            assertThat(gets.count()).isEqualTo(2);
            assertThat(gets.totalTime(TimeUnit.NANOSECONDS)).isPositive();
            assertThat(registry.get("balsa.client.calls")
                            .tags("kind", "create", "outcome", "not_applied", "code", "precondition_failed")
                            .timer()
                            .count())
                    .isEqualTo(1);
            assertThat(counted("balsa.client.attempts", "kind", "get", "server", server.url(), "result", "done"))
                    .isEqualTo(2);
            assertThat(counted("balsa.client.attempts", "kind", "create", "result", "failed"))
                    .isEqualTo(1);
            assertThat(registry.get("balsa.client.connections").gauge().value()).isZero();
        }
    }

    @Test
    void unknownAndCancelledOutcomesAreRecorded() {
        ClientMetrics metrics = ClientMetrics.in(registry);
        CallObserver lost = metrics.called(new CallInfo("put", null, false));
        lost.ended(new UnknownOutcomeException("deadline", "why"));
        metrics.called(new CallInfo("put", null, false)).ended(new CancellationException());
        assertThat(registry.get("balsa.client.calls")
                        .tags("outcome", "unknown", "code", "deadline", "server", "none")
                        .timer()
                        .count())
                .isEqualTo(1);
        assertThat(registry.get("balsa.client.calls")
                        .tags("outcome", "cancelled")
                        .timer()
                        .count())
                .isEqualTo(1);
    }

    /** A counter that appears with the first loss would hide it from whoever asks for an increase. */
    @Test
    void lossCountersAreRegisteredAtZero() {
        ClientMetrics metrics = ClientMetrics.in(registry);
        assertThat(counted("balsa.client.lost", "what", "leadership")).isZero();
        metrics.lost(new LeaseLoss(LeaseLoss.Kind.LEADERSHIP, "job", "why"));
        assertThat(counted("balsa.client.lost", "what", "leadership")).isEqualTo(1);
        assertThat(counted("balsa.client.lost", "what", "lock")).isZero();
    }

    /** Spring Boot binds late. */
    @Test
    void connectionGaugeIncludesConnectionsOpenedBeforeBinding() {
        ClientMetrics metrics = new ClientMetrics();
        metrics.connected("http://a:1");
        metrics.connected("http://a:1");
        metrics.bindTo(registry);
        metrics.disconnected("http://a:1");
        assertThat(registry.get("balsa.client.connections").gauge().value()).isEqualTo(1);
    }
}
