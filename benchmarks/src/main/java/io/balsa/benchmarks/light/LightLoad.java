package io.balsa.benchmarks.light;

import io.balsa.benchmarks.light.Sample.Outcome;
import io.balsa.benchmarks.light.Sample.Series;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.DoubleFunction;

/** An open loop: in every period, each client starts one put and one get, and its cache is inspected. */
public final class LightLoad implements AutoCloseable {
    private static final long PERIOD_NANOS = 100_000_000;
    private static final long SEED = 42;

    private record Started(double seconds, CompletableFuture<Sample> sample) {}

    private final List<Application> clients;
    private final long origin = System.nanoTime();
    private final Queue<Started> started = new ConcurrentLinkedQueue<>();
    /** The time at which each revision was acknowledged. */
    private final NavigableMap<Long, Double> acknowledged = new ConcurrentSkipListMap<>();

    private final CompletableFuture<Void> generator;
    private volatile double generatedSeconds;
    private volatile boolean closed;

    /** Starts the load. */
    public LightLoad(List<Application> clients) {
        this.clients = clients;
        this.generator = CompletableFuture.runAsync(this::generate, task -> new Thread(task, "light-load").start());
    }

    /** Returns the time since the load started. */
    public double seconds() {
        return (System.nanoTime() - origin) / 1e9;
    }

    /** Waits until all calls scheduled in this interval have ended, and returns its samples. The load continues. */
    public List<Sample> await(double fromSeconds, double toSeconds) throws InterruptedException {
        while (generatedSeconds < toSeconds && !generator.isDone()) {
            TimeUnit.NANOSECONDS.sleep(PERIOD_NANOS);
        }
        return List.copyOf(started).stream()
                .filter(call -> call.seconds() >= fromSeconds && call.seconds() < toSeconds)
                .map(call -> call.sample().join())
                .toList();
    }

    private void generate() {
        List<DoubleFunction<CompletableFuture<Sample>>> actions = new ArrayList<>();
        for (int i = 0; i < clients.size(); i++) {
            int client = i;
            actions.add(due -> put(client, due));
            actions.add(due -> get(client, due));
            actions.add(due -> inspectCache(client, due));
        }
        Random random = new Random(SEED);
        long dueNanos = 0;
        while (!closed) {
            // In a fixed order, a client would always meet a periodic fault in the same phase.
            Collections.shuffle(actions, random);
            for (DoubleFunction<CompletableFuture<Sample>> action : actions) {
                dueNanos += PERIOD_NANOS / actions.size();
                while (System.nanoTime() - origin < dueNanos) {
                    LockSupport.parkNanos(origin + dueNanos - System.nanoTime());
                }
                double due = dueNanos / 1e9;
                started.add(new Started(due, action.apply(due)));
                generatedSeconds = due;
            }
        }
    }

    private CompletableFuture<Sample> put(int client, double due) {
        return measure(
                Series.PUT,
                client,
                due,
                clients.get(client).put().thenAccept(revision -> acknowledged.put(revision, seconds())));
    }

    private CompletableFuture<Sample> get(int client, double due) {
        return measure(Series.GET, client, due, clients.get(client).get());
    }

    private CompletableFuture<Sample> measure(Series series, int client, double due, CompletableFuture<?> call) {
        // The extra period lets a library with its own deadline report the outcome.
        return call.thenApply(response -> Outcome.OK)
                .orTimeout(Application.TIMEOUT.toNanos() + PERIOD_NANOS, TimeUnit.NANOSECONDS)
                .exceptionally(failure -> {
                    Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
                    return series == Series.GET || clients.get(client).isNotApplied(cause)
                            ? Outcome.FAILED
                            : Outcome.UNKNOWN;
                })
                .thenApply(outcome -> new Sample(series, client, due, (seconds() - due) * 1e3, outcome));
    }

    private CompletableFuture<Sample> inspectCache(int client, double due) {
        Map.Entry<Long, Double> missing =
                acknowledged.higherEntry(clients.get(client).cachedRevision());
        double millis = missing == null ? 0 : (seconds() - missing.getValue()) * 1e3;
        return CompletableFuture.completedFuture(new Sample(Series.CACHE, client, due, millis, Outcome.OK));
    }

    /** Stops the load, and throws if generating it failed. */
    @Override
    public void close() {
        closed = true;
        generator.join();
    }
}
