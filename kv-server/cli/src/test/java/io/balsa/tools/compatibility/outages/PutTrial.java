package io.balsa.tools.compatibility.outages;

import io.balsa.testkit.Wait;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** A client that holds a lock and always has a put in flight, without proxies. */
final class PutTrial {
    private static final int ROUNDS = 9;
    private static final int PUTS_BETWEEN_STEPS = 300;

    /** Twice the longest election timeout of the preset {@code lan}. */
    private static final double MEDIAN_OUTAGE_MILLIS_MAX = 600;

    private final Application client;
    private final BooleanSupplier isHeld;
    private final CompletableFuture<Void> writing;
    private final AtomicLong puts = new AtomicLong();
    private final AtomicLong longestNanos = new AtomicLong();
    private final List<Long> outageMillis = new ArrayList<>();
    private final List<RuntimeException> failures = new CopyOnWriteArrayList<>();
    private volatile boolean isStopped;

    private PutTrial(Application client, String name) {
        this.client = client;
        isHeld = client.acquire(name, IdleTrial.TTL).join();
        writing = CompletableFuture.runAsync(() -> write(name), task -> new Thread(task).start());
    }

    static Figures run(Row row, FaultInjector faults) throws Exception {
        try (Application client = new Application(faults.cluster.urls(), null)) {
            return new PutTrial(client, row.name()).endure(row.fault(), faults);
        }
    }

    private Figures endure(Fault fault, FaultInjector faults) throws Exception {
        try {
            for (int round = 0; round < ROUNDS; round++) {
                faults.cluster.startAll();
                awaitPuts();
                longestNanos.set(0);
                faults.begin(fault);
                awaitPuts();
                outageMillis.add(TimeUnit.NANOSECONDS.toMillis(longestNanos.get()));
                faults.end();
            }
            return figures();
        } finally {
            isStopped = true;
            writing.join();
        }
    }

    private void write(String key) {
        long last = System.nanoTime();
        while (!isStopped) {
            try {
                client.put(key);
                long now = System.nanoTime();
                longestNanos.accumulateAndGet(now - last, Math::max);
                last = now;
                puts.incrementAndGet();
            } catch (RuntimeException failed) {
                failures.add(failed);
            }
        }
    }

    private void awaitPuts() throws IOException, InterruptedException {
        puts.set(0);
        Wait.until("puts succeed", () -> puts.get() >= PUTS_BETWEEN_STEPS);
    }

    private Figures figures() {
        Figures figures = new Figures();
        figures.none("puts that failed", List.copyOf(failures));
        figures.count("locks lost", isHeld.getAsBoolean() ? 0 : 1, 0, "");
        figures.time("median outage in milliseconds", medianMillis(), MEDIAN_OUTAGE_MILLIS_MAX, outageMillis);
        return figures;
    }

    private double medianMillis() {
        return outageMillis.stream().sorted().toList().get(ROUNDS / 2).doubleValue();
    }
}
