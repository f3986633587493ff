package io.balsa.telemetry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallInfo;
import io.balsa.client.CallObserver;
import io.balsa.client.PreconditionFailedException;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ClientTracingTest {
    private final InMemorySpanExporter spans = InMemorySpanExporter.create();
    private final OpenTelemetrySdk sdk = OpenTelemetrySdk.builder()
            .setTracerProvider(SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(spans))
                    .build())
            .setPropagators(ContextPropagators.create(W3CTraceContextPropagator.getInstance()))
            .build();

    @AfterEach
    void close() {
        sdk.close();
    }

    private static void within(Span parent, Runnable work) {
        Context.current().with(parent).wrap(work).run();
    }

    @Test
    void eachCallIsAChildSpanAndPropagatesTheTraceContext() throws Exception {
        Span parent = sdk.getTracer("test").spanBuilder("request").startSpan();
        try (SingleKeyServer server = new SingleKeyServer();
                BalsaClient client = BalsaClient.builder()
                        .writeSessions(false)
                        .endpoints(server.url())
                        .observer(new ClientTracing(sdk))
                        .build()) {
            within(parent, () -> {
                client.get("k");
                assertThatThrownBy(() -> client.create("k", "v")).isInstanceOf(PreconditionFailedException.class);
            });
            List<SpanData> ended = spans.getFinishedSpanItems();
            assertThat(ended).extracting(SpanData::getName).containsExactly("balsa get", "balsa create");
            SpanData get = ended.get(0);
            assertThat(get.getKind()).isEqualTo(SpanKind.CLIENT);
            assertThat(get.getParentSpanId()).isEqualTo(parent.getSpanContext().getSpanId());
            assertThat(get.getAttributes().get(AttributeKey.stringKey("balsa.key")))
                    .isEqualTo("k");
            assertThat(get.getAttributes().get(AttributeKey.longKey("server.port")))
                    .isEqualTo(server.port());
            assertThat(get.getEvents()).hasSize(1);
            assertThat(server.traces)
                    .containsExactlyElementsOf(ended.stream()
                            .map(span -> "00-" + span.getTraceId() + "-" + span.getSpanId() + "-"
                                    + span.getSpanContext().getTraceFlags().asHex())
                            .toList());
            SpanData create = ended.get(1);
            assertThat(create.getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
            assertThat(create.getAttributes().get(AttributeKey.stringKey("error.type")))
                    .isEqualTo("precondition_failed");
            assertThat(create.getEvents().get(0).getAttributes().get(AttributeKey.stringKey("balsa.problem")))
                    .startsWith("412 precondition_failed");
        }
    }

    @Test
    void backgroundCallsAreTracedOnlyWithinAnExistingTrace() {
        ClientTracing tracing = new ClientTracing(sdk);
        CallInfo renewal = new CallInfo("keepAlive", null, true);
        assertThat(tracing.called(renewal)).isSameAs(CallObserver.NONE);
        Span parent = sdk.getTracer("test").spanBuilder("request").startSpan();
        within(parent, () -> tracing.called(renewal).ended(null));
        assertThat(spans.getFinishedSpanItems()).extracting(SpanData::getName).containsExactly("balsa keepAlive");
    }

    @Test
    void serverAddressAttributeAcceptsHostsWithUnderscores() {
        CallObserver call = new ClientTracing(sdk).called(new CallInfo("get", null, false));
        call.attempted("http://balsa_1:8081", null);
        call.ended(null);
        assertThat(spans.getFinishedSpanItems().get(0).getAttributes().get(AttributeKey.stringKey("server.address")))
                .isEqualTo("balsa_1");
    }
}
