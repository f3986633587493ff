package io.balsa.benchmarks.watch;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.cluster.Cluster;
import io.balsa.benchmarks.cluster.ServerKind;
import io.balsa.benchmarks.store.PinnedClient;
import io.balsa.benchmarks.store.StoreClient;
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
    private static final String KEY = "/watched";
    private static final int SAMPLES = 12;

    /** The first samples of new clients are discarded. */
    private static final int DISCARDED = 2;

    /** Lets a waiter join the queue. A random pause is added, so that samples do not follow the heartbeats. */
    private static final int PAUSE_MILLIS = 50;

    private final Cluster cluster;
    private final ServerKind servers;
    private final PinnedClient.Factory clients;
    private final int leader;
    private final SplittableRandom random = new SplittableRandom(1);

    public WatchTrial(Cluster cluster, ServerKind servers, PinnedClient.Factory clients) throws IOException {
        this.cluster = cluster;
        this.servers = servers;
        this.clients = clients;
        this.leader = cluster.awaitLeader();
    }

    private Address server(boolean isLeader) throws IOException {
        if (cluster.awaitLeader() != leader) {
            throw new IOException("the leader changed during the measurement");
        }
        return cluster.addresses()
                .get(isLeader ? leader : (leader + 1) % cluster.addresses().size());
    }

    /** Runs watched puts and some acquisitions without pauses, for JIT compilation. */
    public void warmUp(Duration time) throws Exception {
        try (PinnedClient atLeader = clients.connect(server(true));
                PinnedClient atFollower = clients.connect(server(false))) {
            atLeader.watch(KEY, () -> {});
            atFollower.watch(KEY, () -> {});
            for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() - end < 0; ) {
                for (int i = 0; i < 100; i++) {
                    atLeader.put(KEY);
                }
                for (PinnedClient.Resource resource : PinnedClient.Resource.values()) {
                    if (atLeader.supports(resource)) {
                        atLeader.acquire(resource).close();
                        atFollower.acquire(resource).close();
                    }
                }
            }
        }
    }

    /** Returns times from the start of a put until the last watcher has its event, in milliseconds. */
    public List<Double> events(boolean atLeader, int watchers) throws Exception {
        Address watched = server(atLeader);
        AtomicInteger events = new AtomicInteger();
        BlockingQueue<Long> lastEventNanos = new LinkedBlockingQueue<>();
        try (PinnedClient writer = clients.connect(server(true));
                PinnedClient watcher = clients.connect(watched)) {
            for (int i = 0; i < watchers; i++) {
                watcher.watch(KEY, () -> {
                    if (events.incrementAndGet() % watchers == 0) {
                        lastEventNanos.add(System.nanoTime());
                    }
                });
            }
            awaitWatches(watched, watchers);
            return sample(() -> {
                pause();
                long begin = System.nanoTime();
                writer.put(KEY);
                Long end = lastEventNanos.poll(StoreClient.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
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
            StoreClient.retry(() -> {
                double actual = servers.watches(server);
                if (actual != expected) {
                    throw new IOException(
                            servers.name() + " " + server.id() + " has " + actual + " watches instead of " + expected);
                }
                return actual;
            });
        }
    }

    /** Returns times from the start of a release until a waiter at a follower holds the resource, in milliseconds. */
    public List<Double> handoffs(PinnedClient.Resource resource) throws Exception {
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (PinnedClient holder = clients.connect(server(true));
                PinnedClient waiter = clients.connect(server(false))) {
            if (!holder.supports(resource)) {
                return List.of();
            }
            return sample(() -> {
                AutoCloseable held = holder.acquire(resource);
                Future<Long> acquiredNanos = thread.submit(() -> {
                    AutoCloseable next = waiter.acquire(resource);
                    long now = System.nanoTime();
                    next.close();
                    return now;
                });
                pause();
                long begin = System.nanoTime();
                held.close();
                return acquiredNanos.get() - begin;
            });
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
