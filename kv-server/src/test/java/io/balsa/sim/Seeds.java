package io.balsa.sim;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/** Runs a range of seeds on several threads, up to the first that fails or to the end. Each simulation keeps to its own thread. */
final class Seeds {
    record Failure(long seed, SimulationFailure cause) {}

    private final long end;
    private final LongFunction<Set<Feature>> features;
    private final int threads;
    private final boolean keepGoing;
    private final AtomicLong next;
    private final TreeMap<Long, SimulationFailure> failures = new TreeMap<>();
    private final TreeMap<String, Long> counts = new TreeMap<>();
    private final long startedNanos = System.nanoTime();
    private long done;
    private long virtualMicros;

    /** {@code keepGoing}: whatever fails, all seeds run. */
    Seeds(long first, long count, LongFunction<Set<Feature>> features, int threads, boolean keepGoing) {
        this.end = first + count;
        this.features = features;
        this.threads = threads;
        this.keepGoing = keepGoing;
        this.next = new AtomicLong(first);
    }

    /** The seeds that failed, the lowest first. */
    List<Failure> run() throws InterruptedException {
        Thread[] workers = new Thread[threads];
        for (int i = 0; i < threads; i++) {
            workers[i] = new Thread(this::work, "seeds-" + i);
            workers[i].start();
        }
        for (Thread worker : workers) {
            worker.join();
        }
        synchronized (this) {
            return failures.entrySet().stream()
                    .map(failed -> new Failure(failed.getKey(), failed.getValue()))
                    .toList();
        }
    }

    private void work() {
        while (true) {
            long seed = next.getAndIncrement();
            if (seed >= end || isOver()) {
                return;
            }
            try {
                finished(Simulation.run(seed, features.apply(seed)));
            } catch (SimulationFailure failure) {
                failed(seed, failure);
            }
        }
    }

    private synchronized boolean isOver() {
        return !keepGoing && !failures.isEmpty();
    }

    private synchronized void failed(long seed, SimulationFailure failure) {
        failures.put(seed, failure);
    }

    private synchronized void finished(Simulation.Result result) {
        done++;
        virtualMicros += result.virtualMicros();
        result.counts().forEach((what, times) -> counts.merge(what, times, Long::sum));
    }

    synchronized long done() {
        return done;
    }

    /** How often what happened, over all seeds that are done. */
    synchronized Map<String, Long> counts() {
        return new TreeMap<>(counts);
    }

    synchronized String speed() {
        double minutes = (System.nanoTime() - startedNanos) / 60e9;
        return String.format(
                "%,d seeds, %,.0f seeds a minute, %.2f simulated days a minute%s",
                done,
                done / minutes,
                virtualMicros / 86_400e6 / minutes,
                failures.isEmpty() ? "" : ", FAILED: " + failures.keySet());
    }
}
