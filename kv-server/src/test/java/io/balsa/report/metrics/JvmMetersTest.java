package io.balsa.report.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.base.platform.NativeMemory;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class JvmMetersTest {
    /** More than the JVM's own direct buffers in any test. It is never touched, so it takes no memory. */
    private static final int LARGE = 256 << 20;

    @ParameterizedTest
    @ValueSource(strings = {"jvm_buffer_memory_used_bytes", "jvm_buffer_total_capacity_bytes"})
    void directMemoryIncludesTheBuffersOfTheStore(String name) {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        ByteBuffer buffer = NativeMemory.allocate(LARGE);
        try (JvmMeters meters = new JvmMeters()) {
            meters.addTo(registry);
            String series = name + "{id=\"direct\"} ";
            assertThat(registry.scrape().lines().filter(line -> line.startsWith(series)))
                    .singleElement()
                    .matches(line -> Double.parseDouble(line.substring(series.length())) >= LARGE);
        } finally {
            NativeMemory.free(buffer);
            registry.close();
        }
    }
}
