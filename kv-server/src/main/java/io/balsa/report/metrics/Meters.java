package io.balsa.report.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Creates meters, with the histogram buckets that all areas share. */
final class Meters {
    static final Duration[] DISK_BUCKETS = millis(0.1, 0.2, 0.5, 1, 2, 5, 10, 20, 50, 100, 250, 500, 1000, 5000);
    static final Duration[] REQUEST_BUCKETS = millis(0.25, 0.5, 1, 2, 5, 10, 20, 50, 100, 250, 500, 1000, 2500, 5000);

    final MeterRegistry registry;
    /** Keeps the sources of {@link #total} reachable, because Micrometer holds them only weakly. */
    private final Queue<Supplier<?>> sources = new ConcurrentLinkedQueue<>();

    Meters(MeterRegistry registry) {
        this.registry = registry;
    }

    static Duration[] millis(double... millis) {
        Duration[] durations = new Duration[millis.length];
        for (int i = 0; i < millis.length; i++) {
            durations[i] = Duration.ofNanos((long) (millis[i] * 1_000_000));
        }
        return durations;
    }

    Timer timer(String name, String description, Duration[] buckets, String... tags) {
        return Timer.builder(name)
                .description(description)
                .tags(tags)
                .serviceLevelObjectives(buckets)
                .register(registry);
    }

    /** Registers a counter. {@code unit} is null for a count of events. */
    Counter counter(String name, String description, @Nullable String unit, String... tags) {
        return Counter.builder(name)
                .description(description)
                .baseUnit(unit)
                .tags(tags)
                .register(registry);
    }

    /** Registers a gauge that reads {@code value} from {@code source} at each scrape. */
    <T> void gauge(
            String name,
            String description,
            @Nullable String unit,
            Supplier<T> source,
            ToDoubleFunction<T> value,
            String... tags) {
        Gauge.builder(name, source, s -> value.applyAsDouble(s.get()))
                .description(description)
                .baseUnit(unit)
                .tags(tags)
                .strongReference(true)
                .register(registry);
    }

    /** Registers a counter that reads {@code value} from {@code source} at each scrape. */
    <T> void total(
            String name,
            String description,
            @Nullable String unit,
            Supplier<T> source,
            ToDoubleFunction<T> value,
            String... tags) {
        sources.add(source);
        FunctionCounter.builder(name, source, s -> value.applyAsDouble(s.get()))
                .description(description)
                .baseUnit(unit)
                .tags(tags)
                .register(registry);
    }
}
