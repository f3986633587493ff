package io.balsa.benchmarks.holds;

import io.balsa.benchmarks.client.Adapter;
import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.Usage;
import io.balsa.benchmarks.holds.ClientProcess.Request;
import io.balsa.benchmarks.report.Markdown;
import io.balsa.benchmarks.report.Spread;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Measures one kind of hold on one cluster. Each step throws unless the servers have exactly the expected entries.
 *
 * @param observer counts the entries on the servers
 * @param results receives the name and the value of each figure
 */
record HoldTrial(
        Cluster cluster,
        Adapter observer,
        ClientProcess client,
        Hold hold,
        int count,
        BiConsumer<String, String> results) {
    static final Duration WAIT_MAX = Duration.ofMinutes(1);
    private static final long POLL_MILLIS = 20;

    /** Takes the holds with a new client in each round, and keeps those of the last. */
    void take(int rounds) throws Exception {
        List<Double> millis = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            if (round > 0) {
                client.send(Request.LEAVE);
                awaitEntries(entries() - count);
            }
            client.send(Request.CONNECT);
            long begin = System.nanoTime();
            client.send(Request.TAKE);
            if (!hold.waits()) {
                client.send(Request.AWAIT);
            }
            awaitEntries(entries());
            millis.add((System.nanoTime() - begin) / 1e6);
        }
        add("take in a new JVM, ms", millis.getFirst());
        if (rounds > 1) {
            results.accept("take again, ms", Markdown.spread(Spread.of(millis.subList(1, rounds))));
        }
    }

    /** Reports the client's threads beyond {@code threadsBefore}, and its connections. */
    void size(String when, int threadsBefore) throws IOException {
        results.accept(
                "further threads, connections " + when,
                (client.send(Request.THREADS) - threadsBefore) + ", " + client.connections());
    }

    void idle(Duration window) throws Exception {
        long index = observer.logIndex();
        double own = clientSeconds();
        double servers = serverSeconds();
        long begin = System.nanoTime();
        Thread.sleep(window.toMillis());
        double seconds = (System.nanoTime() - begin) / 1e9;
        add("idle client's CPU without JIT, % of a core", 100 * (clientSeconds() - own) / seconds);
        add("idle servers' CPU without JIT, % of a core", 100 * (serverSeconds() - servers) / seconds);
        add("idle log entries/s", (observer.logIndex() - index) / seconds);
        long found = hold.count(observer);
        if (found != entries()) {
            throw new IOException("the idle servers have " + found + " entries instead of " + entries());
        }
    }

    /** Lets the client take the locks over from {@code holder}. */
    void takeOver(Adapter holder) throws Exception {
        long begin = System.nanoTime();
        holder.close();
        client.send(Request.AWAIT);
        add("take over after a release of all, ms", (System.nanoTime() - begin) / 1e6);
        awaitEntries(count);
    }

    void leave() throws Exception {
        client.send(Request.LEAVE);
        awaitEntries(0);
    }

    private int entries() {
        return hold.waits() ? 2 * count : count;
    }

    private double clientSeconds() throws IOException {
        return Usage.of(client.pid()).cpuSeconds() - Usage.compilerSeconds(client.pid());
    }

    private double serverSeconds() throws IOException {
        return cluster.usage().cpuSeconds() - cluster.compilerSeconds();
    }

    private void awaitEntries(long expected) throws Exception {
        long begin = System.nanoTime();
        while (true) {
            long queriedAt = System.nanoTime();
            long found = hold.count(observer);
            if (found == expected) {
                return;
            }
            if (queriedAt - begin > WAIT_MAX.toNanos()) {
                throw new IOException("the servers have " + found + " entries instead of " + expected);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private void add(String name, double value) {
        results.accept(name, Markdown.number(value));
    }
}
