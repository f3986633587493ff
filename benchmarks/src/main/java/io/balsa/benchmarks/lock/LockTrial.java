package io.balsa.benchmarks.lock;

import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.driver.DriverKind;
import io.balsa.benchmarks.load.Acks;
import io.balsa.benchmarks.load.Driver;
import io.balsa.benchmarks.load.DriverLoad;
import io.balsa.benchmarks.load.Kind;
import io.balsa.benchmarks.load.Load;
import io.balsa.benchmarks.load.LoadResult;
import io.balsa.benchmarks.load.Preload;
import io.balsa.benchmarks.load.Values;
import io.balsa.benchmarks.load.Window;
import io.balsa.benchmarks.load.Workload;
import io.balsa.benchmarks.report.Markdown;
import io.balsa.benchmarks.report.Spread;
import io.balsa.benchmarks.store.Session;
import io.balsa.benchmarks.store.StoreClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/** Runs one measurement on a new cluster. */
final class LockTrial {
    /** Time for all candidates to join the queue. */
    private static final long SETTLE_MILLIS = 5_000;

    /** Starting all clients at once would take the CPU from those that already hold a lock. */
    private static final long START_PAUSE_MILLIS = 150;

    private static final long RENEWAL_PAUSE_MILLIS = 2;
    private static final int CRASH_ATTEMPTS = 4;
    private static final int WARM_UP_WINDOWS = 3;
    private static final int LARGE_VALUES_PER_MIB = 2;
    private static final int FILL_CLIENTS = 8;
    private static final long FILL_SECONDS_MAX = 1_800;

    private final Recipe recipe;
    private final Cluster cluster;
    private final BiConsumer<String, String> results;

    /** Creates a trial that passes the name and the value of each figure to {@code results}. */
    LockTrial(Recipe recipe, Cluster cluster, BiConsumer<String, String> results) {
        this.recipe = recipe;
        this.cluster = cluster;
        this.results = results;
    }

    private static double millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }

    /** Measures the handover after killing a process that leads this many elections, each with separate clients. */
    void crash(int elections, Duration ttl) throws Exception {
        String servers = Recipe.servers(cluster.addresses());
        recipe.warmUp(servers);
        for (int attempt = 0; attempt < CRASH_ATTEMPTS; attempt++) {
            if (tryCrash(servers, elections, ttl)) {
                results.accept("Attempts discarded for a lock lost before the kill", Integer.toString(attempt));
                return;
            }
        }
        throw new IOException("the holder lost a lock before it was killed, in every attempt");
    }

    /** Returns false if the holder lost a lock before it was killed. */
    private boolean tryCrash(String servers, int elections, Duration ttl) throws Exception {
        List<Session> others = new ArrayList<>();
        Process holder = Holder.start(recipe, ttl, elections, servers);
        try {
            List<CompletableFuture<?>> next = new ArrayList<>();
            for (int i = 0; i < elections; i++) {
                Session other = recipe.open(servers, Recipe.LONG_TTL);
                others.add(other);
                next.add(other.campaign(Holder.election(holder.pid(), i)));
                Thread.sleep(START_PAUSE_MILLIS);
            }
            Thread.sleep(SETTLE_MILLIS);
            if (next.stream().anyMatch(CompletableFuture::isDone)) {
                return false;
            }
            List<CompletableFuture<Double>> waits = new ArrayList<>();
            long killedAt = System.nanoTime();
            next.forEach(leads -> waits.add(leads.thenApply(leader -> millisSince(killedAt))));
            holder.destroyForcibly();
            List<Double> millis = new ArrayList<>();
            for (CompletableFuture<Double> wait : waits) {
                millis.add(wait.get(ttl.toSeconds() + Session.TIMEOUT_SECONDS, TimeUnit.SECONDS));
            }
            results.accept("From kill -9 to the successor, ms", Markdown.spread(Spread.of(millis)));
            return true;
        } finally {
            holder.destroyForcibly();
            others.forEach(Session::close);
        }
    }

    /** Measures the longest renewal in an idle {@code window}, and in one that starts with a large delete. */
    void delete(int mib, Duration window) throws Exception {
        String leader = cluster.addresses().get(cluster.awaitLeader()).clientHostAndPort();
        long keys = (long) mib * LARGE_VALUES_PER_MIB;
        try (Session holder = recipe.open(leader, Recipe.LONG_TTL);
                Session deleter = recipe.open(leader, Recipe.LONG_TTL)) {
            Callable<?> renewal = holder.renewal();
            longestMillis(renewal, window.multipliedBy(WARM_UP_WINDOWS), () -> true);
            results.accept(
                    "Longest renewal when idle, ms", Markdown.number(longestMillis(renewal, window, () -> true)));
            try (Driver driver = openDriver(FILL_CLIENTS, (1 << 20) / LARGE_VALUES_PER_MIB)) {
                deleter.deleteKeys(); // Connects and loads the classes.
                Preload.run(driver, Kind.PUT, FILL_CLIENTS, 0, keys, FILL_SECONDS_MAX);
            }
            longestMillis(renewal, window, () -> true); // Lets the servers finish writing.
            FutureTask<Double> delete = new FutureTask<>(() -> {
                long begin = System.nanoTime();
                long deleted = deleter.deleteKeys();
                if (deleted != keys) {
                    throw new IOException("deleted " + deleted + " of " + keys + " keys");
                }
                return millisSince(begin);
            });
            new Thread(delete, "delete").start();
            double longest = longestMillis(renewal, window, delete::isDone);
            results.accept("Delete of " + mib + " MiB, ms", Markdown.number(delete.get()));
            results.accept("Longest renewal during the delete, ms", Markdown.number(longest));
        }
    }

    /** Renews until the window has passed and the work is done. Returns the longest renewal, including its retries. */
    static double longestMillis(Callable<?> renewal, Duration window, BooleanSupplier isDone) throws Exception {
        double longest = 0;
        long begin = System.nanoTime();
        while (millisSince(begin) < window.toMillis() || !isDone.getAsBoolean()) {
            long sent = System.nanoTime();
            StoreClient.retry(renewal);
            longest = Math.max(longest, millisSince(sent));
            Thread.sleep(RENEWAL_PAUSE_MILLIS);
        }
        return longest;
    }

    /** Counts the locks that their holders lose while 256 other callers write continuously. */
    void hold(int locks, Duration ttl, Duration duration) throws Exception {
        recipe.warmUp(Recipe.servers(cluster.addresses()));
        Load load = new Load(Workload.named("put"), 256, 10_000, Duration.ZERO, duration, StoreClient.TIMEOUT);
        List<StoreClient> holders = new ArrayList<>();
        try (Driver driver = openDriver(load.clients(), StoreClient.VALUE.length())) {
            for (int i = 0; i < locks; i++) {
                holders.add(recipe.holders().create(cluster.addresses(), "holder-" + i, ttl));
                holders.get(i).start();
                Thread.sleep(START_PAUSE_MILLIS);
            }
            LoadResult result = new DriverLoad(driver, load, 0, Acks.IGNORED).run(Window.IGNORED);
            results.accept(
                    "Locks lost in " + duration.toSeconds() + " s of full load",
                    StoreClient.lostLocks(holders) + " of " + locks);
            results.accept("Full load, puts/s", Markdown.number(result.donePerSecond()));
            results.accept("Full load, failed puts", Long.toString(result.failed()));
        } finally {
            holders.forEach(StoreClient::close);
        }
    }

    private Driver openDriver(int clients, int valueBytes) throws IOException, InterruptedException {
        DriverKind.Route route = DriverKind.Route.toLeader(cluster.addresses(), cluster.awaitLeader());
        return recipe.driver.open(route, clients, new Values(valueBytes));
    }
}
