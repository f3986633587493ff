package io.balsa.sim;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/** Runs a range of seeds in parallel. Each simulation is single-threaded. */
final class SeedRunner {
    record Failure(long seed, SimulationFailure cause) {}

    private final long count;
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

    /** @param keepGoing whether to continue after the first failure */
    SeedRunner(long first, long count, LongFunction<Set<Feature>> features, int threads, boolean keepGoing) {
        this.count = count;
        this.end = first + count;
        this.features = features;
        this.threads = threads;
        this.keepGoing = keepGoing;
        this.next = new AtomicLong(first);
    }

    /** Runs the seeds, and returns the failures in seed order. */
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
            if (failures.isEmpty() && done < count) {
                throw new IllegalStateException("a simulation thread died; only " + done + " seeds have run");
            }
            return failures.entrySet().stream()
                    .map(failed -> new Failure(failed.getKey(), failed.getValue()))
                    .toList();
        }
    }

    private void work() {
        while (true) {
            long seed = next.getAndIncrement();
            if (seed >= end || shouldStop()) {
                return;
            }
            try {
                finished(Simulation.run(seed, features.apply(seed)));
            } catch (SimulationFailure failure) {
                failed(seed, failure);
            }
        }
    }

    private synchronized boolean shouldStop() {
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

    /** Returns the event counts, summed over all seeds that have passed. */
    synchronized Map<String, Long> counts() {
        return new TreeMap<>(counts);
    }

    synchronized String progressReport() {
        double minutes = (System.nanoTime() - startedNanos) / 60e9;
        return String.format(
                "%,d seeds, %,.0f seeds a minute, %.2f simulated days a minute%s",
                done,
                done / minutes,
                virtualMicros / 86_400e6 / minutes,
                failures.isEmpty() ? "" : ", FAILED: " + failures.keySet());
    }
}
