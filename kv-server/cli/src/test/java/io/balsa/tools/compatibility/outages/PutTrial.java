package io.balsa.tools.compatibility.outages;

import io.balsa.testkit.compatibility.Build;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** A client that holds a lock and always has a put in flight, without proxies. All builds meet the same elections. */
final class PutTrial {
    private static final int ROUNDS = 9;
    private static final int PUTS_BETWEEN_STEPS = 300;

    /** The longest median outage, relative to the first build's. */
    private static final double OUTAGE_RATIO_MAX = 1.1;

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

    static List<Figures> run(Row row, Servers servers, List<ClientBuild> builds) throws Exception {
        List<PutTrial> trials = new ArrayList<>();
        try {
            for (ClientBuild build : builds) {
                trials.add(new PutTrial(build.connect(servers.urls(), null), row.name() + "/" + build.name()));
            }
            for (int round = 0; round < ROUNDS; round++) {
                servers.start();
                awaitPuts(trials);
                trials.forEach(trial -> trial.longestNanos.set(0));
                servers.begin(row.fault());
                awaitPuts(trials);
                trials.forEach(
                        trial -> trial.outageMillis.add(TimeUnit.NANOSECONDS.toMillis(trial.longestNanos.get())));
                servers.end();
            }
            return trials.stream().map(trial -> trial.figures(trials.get(0))).toList();
        } finally {
            for (PutTrial trial : trials) {
                trial.isStopped = true;
                trial.writing.join();
                trial.client.close();
            }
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

    private static void awaitPuts(List<PutTrial> trials) throws IOException, InterruptedException {
        trials.forEach(trial -> trial.puts.set(0));
        Build.await("puts succeed", () -> trials.stream().allMatch(trial -> trial.puts.get() >= PUTS_BETWEEN_STEPS));
    }

    private Figures figures(PutTrial control) {
        Figures figures = new Figures();
        figures.none("puts that failed", List.copyOf(failures));
        figures.count("locks lost", isHeld.getAsBoolean() ? 0 : 1, 0, "");
        figures.time(
                "median outage in milliseconds",
                medianMillis(),
                OUTAGE_RATIO_MAX * control.medianMillis(),
                outageMillis + " compared with " + control.outageMillis);
        return figures;
    }

    private double medianMillis() {
        return outageMillis.stream().sorted().toList().get(ROUNDS / 2).doubleValue();
    }
}
