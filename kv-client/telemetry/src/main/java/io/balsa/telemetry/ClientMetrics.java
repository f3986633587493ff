package io.balsa.telemetry;

import io.balsa.client.BalsaException;
import io.balsa.client.CallInfo;
import io.balsa.client.CallObserver;
import io.balsa.client.ClientObserver;
import io.balsa.client.LeaseLoss;
import io.balsa.client.UnknownOutcomeException;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter.MeterProvider;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Records client metrics in Micrometer. This class is thread-safe. One instance can observe several clients and be
 * bound to several registries.
 *
 * <pre>{@code
 * BalsaClient client = BalsaClient.builder().endpoints(urls).observer(ClientMetrics.in(registry)).build();
 * }</pre>
 *
 * <ul>
 *   <li>{@code balsa.client.calls} times completed calls, including retries. Its tags are {@code kind} (such as
 *       {@code get}), {@code outcome} ({@code done}, {@code not_applied}, {@code unknown} or {@code cancelled}),
 *       {@code code} (the error code or {@code none}) and {@code server} (the last server tried or {@code none}).
 *   <li>{@code balsa.client.attempts} counts attempts. Its tags are {@code kind}, {@code server} and {@code result}
 *       ({@code done} or {@code failed}).
 *   <li>{@code balsa.client.connections} is a gauge of open connections, with the tag {@code server}.
 *   <li>{@code balsa.client.lost} counts lost resources, with the tag {@code what} ({@code lease}, {@code lock} or
 *       {@code leadership}).
 * </ul>
 */
public final class ClientMetrics implements ClientObserver, MeterBinder {
    private static final String NO_TAG = "none";

    private final List<Meters> bound = new CopyOnWriteArrayList<>();
    private final Map<String, AtomicInteger> connections = new ConcurrentHashMap<>();

    /**
     * Creates an unbound instance, which tracks only connections until {@link #bindTo} is called. Spring Boot binds it
     * automatically.
     */
    public ClientMetrics() {}

    /**
     * Creates an instance that is bound to a registry.
     *
     * @param registry the registry to record in
     * @return the observer to register with the client
     */
    public static ClientMetrics in(MeterRegistry registry) {
        ClientMetrics metrics = new ClientMetrics();
        metrics.bindTo(registry);
        return metrics;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Meters meters = new Meters(registry);
        bound.add(meters);
        connections.forEach(meters::watch);
    }

    @Override
    public CallObserver called(CallInfo call) {
        return new TimedCall(call.kind());
    }

    @Override
    public void connected(String server) {
        connections
                .computeIfAbsent(server, url -> {
                    AtomicInteger open = new AtomicInteger();
                    bound.forEach(meters -> meters.watch(url, open));
                    return open;
                })
                .incrementAndGet();
    }

    @Override
    public void disconnected(String server) {
        AtomicInteger open = connections.get(server);
        if (open != null) {
            open.decrementAndGet();
        }
    }

    @Override
    public void lost(LeaseLoss loss) {
        bound.forEach(meters -> meters.lost(loss.kind()).increment());
    }

    private final class TimedCall implements CallObserver {
        private final long beginNanos = System.nanoTime();
        private final String kind;
        private volatile String server = NO_TAG;

        TimedCall(String kind) {
            this.kind = kind;
        }

        @Override
        public void attempted(String asked, @Nullable String problem) {
            server = asked;
            String result = problem == null ? "done" : "failed";
            for (Meters meters : bound) {
                meters.attempts
                        .withTags("kind", kind, "server", asked, "result", result)
                        .increment();
            }
        }

        @Override
        public void ended(@Nullable RuntimeException failure) {
            Duration time = Duration.ofNanos(System.nanoTime() - beginNanos);
            String code = failure instanceof BalsaException known ? known.code() : NO_TAG;
            for (Meters meters : bound) {
                meters.calls
                        .withTags("kind", kind, "outcome", outcome(failure), "code", code, "server", server)
                        .record(time);
            }
        }
    }

    private static String outcome(@Nullable RuntimeException failure) {
        if (failure == null) {
            return "done";
        }
        if (failure instanceof BalsaException) {
            return failure instanceof UnknownOutcomeException ? "unknown" : "not_applied";
        }
        return "cancelled";
    }

    /** The meters of one registry. */
    private static final class Meters {
        private final MeterRegistry registry;
        private final MeterProvider<Timer> calls;
        private final MeterProvider<Counter> attempts;

        Meters(MeterRegistry registry) {
            this.registry = registry;
            this.calls = Timer.builder("balsa.client.calls")
                    .description("Duration of completed calls, including retries")
                    .withRegistry(registry);
            this.attempts = Counter.builder("balsa.client.attempts")
                    .description("Request attempts, by operation, server and result")
                    .withRegistry(registry);
            for (LeaseLoss.Kind kind : LeaseLoss.Kind.values()) {
                var _ = lost(kind); // Register at 0, so that the first loss shows as an increase.
            }
        }

        Counter lost(LeaseLoss.Kind kind) {
            return Counter.builder("balsa.client.lost")
                    .description("Leases, locks and leaderships that were lost before the application released them")
                    .tag("what", kind.name().toLowerCase(Locale.ROOT))
                    .register(registry);
        }

        void watch(String server, AtomicInteger open) {
            Gauge.builder("balsa.client.connections", open, AtomicInteger::get)
                    .description("Open connections to each server")
                    .tag("server", server)
                    .strongReference(true)
                    .register(registry);
        }
    }
}
