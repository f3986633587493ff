package io.balsa.report.metrics;

import io.balsa.base.platform.NativeMemory;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** JVM and process metrics. Thread-safe. */
final class JvmMeters implements AutoCloseable {
    private @Nullable JvmGcMetrics collections;
    private boolean closed;

    /** Registers the metrics on the first call. */
    synchronized void addTo(MeterRegistry registry) {
        if (collections == null && !closed) {
            collections = new JvmGcMetrics();
            collections.bindTo(registry);
            new ClassLoaderMetrics().bindTo(registry);
            new JvmMemoryMetrics().bindTo(registry);
            includeNativeMemory(registry);
            new JvmThreadMetrics().bindTo(registry);
            new ProcessorMetrics().bindTo(registry);
            new UptimeMetrics().bindTo(registry);
        }
    }

    /** Adds the store's buffers, which the JVM does not know, to its direct ones. */
    private static void includeNativeMemory(MeterRegistry registry) {
        for (String name : List.of("jvm.buffer.memory.used", "jvm.buffer.total.capacity")) {
            Gauge ofJvm = registry.get(name).tag("id", "direct").gauge();
            registry.remove(ofJvm);
            Gauge.builder(name, () -> ofJvm.value() + NativeMemory.usedBytes())
                    .description(ofJvm.getId().getDescription())
                    .tags(ofJvm.getId().getTags())
                    .baseUnit(BaseUnits.BYTES)
                    .register(registry);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (collections != null) {
            collections.close();
        }
    }
}
