package io.balsa.benchmarks.watch;

import io.balsa.benchmarks.client.Adapter;
import io.balsa.benchmarks.client.Protocol;
import io.balsa.benchmarks.client.Retry;
import io.balsa.benchmarks.client.Store;
import io.balsa.benchmarks.client.Store.Grant;
import io.balsa.benchmarks.client.Store.Recipe;
import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.ServerKind;
import io.balsa.benchmarks.driver.DriverKind;
import io.balsa.benchmarks.load.Values;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Times events and handoffs on one quiet cluster. The writer and the first holder connect to the leader. */
public final class WatchTrial {
    private static final String KEY = "watched";
    private static final byte[] VALUE = new Values(256).next();
    private static final int SAMPLES = 12;

    /** The first samples of new clients are discarded. */
    private static final int DISCARDED = 2;

    /** Lets a waiter join the queue. A random pause is added, so that samples do not follow the heartbeats. */
    private static final int PAUSE_MILLIS = 50;

    private final Cluster cluster;
    private final ServerKind servers;
    private final DriverKind driver;
    private final int leader;
    private final SplittableRandom random = new SplittableRandom(1);

    public WatchTrial(Cluster cluster, ServerKind servers, DriverKind driver) throws IOException {
        this.cluster = cluster;
        this.servers = servers;
        this.driver = driver;
        this.leader = cluster.awaitLeader();
    }

    private Address server(boolean isLeader) throws IOException {
        if (cluster.awaitLeader() != leader) {
            throw new IOException("the leader changed during the measurement");
        }
        return cluster.addresses()
                .get(isLeader ? leader : (leader + 1) % cluster.addresses().size());
    }

    private Adapter connect(Address server) throws Exception {
        return driver.target(List.of(server), Store.TTL).connect();
    }

    private boolean supports(Recipe recipe) {
        return recipe == Recipe.LOCK || driver.protocol != Protocol.ETCD;
    }

    /** Runs watched puts and some acquisitions without pauses, for JIT compilation. */
    public void warmUp(Duration time) throws Exception {
        try (Adapter atLeader = connect(server(true));
                Adapter atFollower = connect(server(false))) {
            atLeader.watchKey(KEY, () -> {});
            atFollower.watchKey(KEY, () -> {});
            List<Callable<Grant>> acquisitions = new ArrayList<>();
            for (Recipe recipe : List.of(Recipe.LOCK, Recipe.SEMAPHORE)) {
                if (supports(recipe)) {
                    acquisitions.add(atLeader.lock(recipe, recipe.name()));
                    acquisitions.add(atFollower.lock(recipe, recipe.name()));
                }
            }
            for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() - end < 0; ) {
                for (int i = 0; i < 100; i++) {
                    atLeader.putAndWait(KEY, VALUE);
                }
                for (Callable<Grant> acquisition : acquisitions) {
                    acquisition.call().release().close();
                }
            }
        }
    }

    /** Returns times from the start of a put until the last watcher has its event, in milliseconds. */
    public List<Double> events(boolean atLeader, int watchers) throws Exception {
        Address watched = server(atLeader);
        AtomicInteger events = new AtomicInteger();
        BlockingQueue<Long> lastEventNanos = new LinkedBlockingQueue<>();
        try (Adapter writer = connect(server(true));
                Adapter watcher = connect(watched)) {
            for (int i = 0; i < watchers; i++) {
                watcher.watchKey(KEY, () -> {
                    if (events.incrementAndGet() % watchers == 0) {
                        lastEventNanos.add(System.nanoTime());
                    }
                });
            }
            awaitWatches(watched, watchers);
            return sample(() -> {
                pause();
                long begin = System.nanoTime();
                writer.putAndWait(KEY, VALUE);
                Long end = lastEventNanos.poll(Store.WAIT.toMillis(), TimeUnit.MILLISECONDS);
                return Objects.requireNonNull(end, "a watcher received no event") - begin;
            });
        } finally {
            awaitWatches(watched, 0);
        }
    }

    /** Verifies from the servers' own metrics that only {@code watched} has watches. */
    private void awaitWatches(Address watched, int count) throws Exception {
        for (Address server : cluster.addresses()) {
            int expected = server.equals(watched) ? count : 0;
            Retry.call(() -> {
                double actual = servers.watches(server);
                if (actual != expected) {
                    throw new IOException(
                            servers.name() + " " + server.id() + " has " + actual + " watches instead of " + expected);
                }
                return actual;
            });
        }
    }

    /** Returns times from the start of a release until a waiter at a follower holds the lock or the last permit, in milliseconds. */
    public List<Double> handoffs(Recipe recipe) throws Exception {
        if (!supports(recipe)) {
            return List.of();
        }
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (Adapter holder = connect(server(true));
                Adapter waiter = connect(server(false))) {
            Callable<Grant> first = holder.lock(recipe, recipe.name());
            Callable<Grant> second = waiter.lock(recipe, recipe.name());
            List<Grant> spares = new ArrayList<>();
            while (recipe == Recipe.SEMAPHORE && spares.size() < Store.PERMITS - 1) {
                spares.add(first.call());
            }
            List<Double> millis = sample(() -> {
                AutoCloseable held = first.call().release();
                Future<Long> acquiredNanos = thread.submit(() -> {
                    AutoCloseable next = second.call().release();
                    long now = System.nanoTime();
                    next.close();
                    return now;
                });
                pause();
                long begin = System.nanoTime();
                held.close();
                return acquiredNanos.get() - begin;
            });
            for (Grant spare : spares) {
                spare.release().close();
            }
            return millis;
        } finally {
            thread.shutdownNow();
        }
    }

    private static List<Double> sample(Callable<Long> nanos) throws Exception {
        List<Double> millis = new ArrayList<>();
        for (int i = 0; i < SAMPLES; i++) {
            millis.add(nanos.call() / 1e6);
        }
        return millis.subList(DISCARDED, SAMPLES);
    }

    private void pause() throws InterruptedException {
        Thread.sleep(PAUSE_MILLIS + random.nextLong(PAUSE_MILLIS));
    }
}
