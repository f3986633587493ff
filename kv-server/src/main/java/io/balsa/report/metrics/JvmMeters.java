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
            Gauge.builder("jvm.buffer.memory.used", NativeMemory::usedBytes)
                    .description(
                            "An estimate of the memory that the Java virtual machine is using for this buffer pool")
                    .tag("id", "store")
                    .baseUnit(BaseUnits.BYTES)
                    .register(registry);
            new JvmThreadMetrics().bindTo(registry);
            new ProcessorMetrics().bindTo(registry);
            new UptimeMetrics().bindTo(registry);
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
