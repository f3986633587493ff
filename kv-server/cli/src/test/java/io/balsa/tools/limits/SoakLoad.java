package io.balsa.tools.limits;

import io.balsa.client.BalsaClient;
import io.balsa.client.CachedPrefix;
import io.balsa.client.CallOption;
import io.balsa.client.Consistency;
import io.balsa.client.Held;
import io.balsa.client.LeaderElection;
import io.balsa.client.Lease;
import io.balsa.client.ListQuery;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.client.Txn;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Uses every feature at a steady rate, with authentication and history, on a bounded amount of live data. Names of locks and users never repeat. */
final class SoakLoad implements AutoCloseable {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final Duration TTL = Duration.ofSeconds(15);
    private static final CallOption ONCE = CallOption.exactlyOnce();

    private interface Activity {
        void run(long round) throws Exception;
    }

    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(12);
    private final Map<String, Long> completed = new ConcurrentHashMap<>();
    private final Map<String, Long> failed = new ConcurrentHashMap<>();
    private final LocalCluster cluster;
    private final BalsaClient client;
    private final CachedPrefix cache;

    SoakLoad(LocalCluster cluster, BalsaClient operator) {
        this.cluster = cluster;
        this.client = operator;
        client.access().putRole(Role.named("visitor").with("", Right.values()));
        client.history().enable();
        cache = client.cached("small/");
        every(200, "100 puts of 100 B", round -> puts("small/", 10_000, 100, 100));
        every(200, "4 puts of 16 KiB", round -> puts("medium/", 1_000, 16 << 10, 4));
        every(3_000, "put of 1 MiB", round -> puts("large/", 20, 1 << 20, 1));
        every(
                500,
                "put of any size",
                round -> puts("any/", 3, ThreadLocalRandom.current().nextInt(1 << 20), 1));
        every(500, "reads", this::reads);
        every(500, "transaction, append, TTL key", this::otherWrites);
        every(1_000, "lease and lock", this::leaseAndLock);
        every(3_000, "semaphore and election", this::recipes);
        every(5_000, "new user, client and watch", this::visit);
        every(500, "50 creates and deletes, past read", this::churn);
        every(30_000, "range delete", round -> client.deletePrefix("queue/", ONCE));
        every(120_000, "backup", round -> client.backup(OutputStream.nullOutputStream()));
    }

    private void every(long millis, String name, Activity activity) {
        AtomicLong rounds = new AtomicLong();
        completed.put(name, 0L);
        Runnable once = () -> {
            try {
                activity.run(rounds.getAndIncrement());
                completed.merge(name, 1L, Long::sum);
            } catch (Exception failure) {
                failed.merge(name, 1L, Long::sum);
                System.err.println(name + ": " + failure);
            }
        };
        var _ = threads.scheduleWithFixedDelay(once, 0, millis, TimeUnit.MILLISECONDS);
    }

    private void puts(String prefix, int keys, int bytes, int count) {
        byte[] value = new byte[bytes];
        ThreadLocalRandom.current().nextBytes(value);
        ThreadLocalRandom.current()
                .ints(count, 0, keys)
                .mapToObj(key -> client.putAsync(prefix + key, value, ONCE))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void reads(long round) {
        client.get("medium/" + round % 1_000);
        client.get("small/" + round % 1_000, CallOption.consistency(Consistency.STALE));
        client.listPage(ListQuery.prefix("small/" + round % 1_000));
        client.count(ListQuery.prefix("queue/"));
        if (round % 10 == 0) {
            client.get("large/" + round / 10 % 20);
            client.cluster();
        }
    }

    private void otherWrites(long round) {
        client.commit(Txn.when(Txn.absent("never")).then(Txn.increment("counter", 1), Txn.get("small/1")), ONCE);
        client.append("queue/", "job", ONCE);
        client.put("expiring/" + round, "v", CallOption.ttl(TTL), ONCE);
    }

    /** History keeps a tombstone for each deleted name. */
    private void churn(long round) {
        puts("churn/" + round + "/", 1_000_000, 1 << 10, 50);
        long revision = client.put("churn/" + round + "/last", "v", ONCE).modRevision();
        client.deletePrefix("churn/", ONCE);
        if (client.at(revision).get("churn/" + round + "/last").isEmpty()) {
            throw new IllegalStateException("a key is missing at revision " + revision);
        }
    }

    private void leaseAndLock(long round) {
        try (Lease lease = client.lease(TTL);
                Held held = client.lock("lock/" + round).acquire(WAIT)) {
            client.put("leased/" + round, "v", CallOption.lease(lease), CallOption.fence(held), ONCE);
        }
    }

    private void recipes(long round) throws Exception {
        client.semaphore("semaphore/" + round, 2).acquire(WAIT).close();
        CompletableFuture<Held> elected = new CompletableFuture<>();
        LeaderElection election = client.elect("election/" + round, "soak", held -> {
            elected.complete(held);
            held.lost().get();
        });
        try (election) {
            elected.get(WAIT.toSeconds(), TimeUnit.SECONDS);
        }
        if (round % 20 == 0) {
            client.barrier("barrier/" + round, 1).await(WAIT);
        }
    }

    private void visit(long round) throws InterruptedException {
        String user = "visitor-" + round;
        client.access().putUser(user, List.of("visitor"));
        try (BalsaClient visitor = cluster.clientBuilder()
                        .token(client.access().newToken(user).secret())
                        .build();
                CachedPrefix own = visitor.cached("small/visited")) {
            long revision = visitor.put("small/visited", user, ONCE).modRevision();
            if (!own.await(revision, WAIT) || !cache.await(revision, WAIT)) {
                throw new IllegalStateException("a watch has missed revision " + revision);
            }
        } finally {
            client.access().deleteUser(user);
        }
    }

    /** Prints a Markdown table, and returns whether every activity ran and failed at most once per restart. */
    boolean report(int restarts) {
        System.out.println("| activity | completed | failed |\n|---|---|---|");
        new TreeMap<>(completed)
                .forEach((name, count) ->
                        System.out.printf("| %s | %d | %d |%n", name, count, failed.getOrDefault(name, 0L)));
        return !completed.containsValue(0L) && failed.values().stream().allMatch(count -> count <= restarts);
    }

    @Override
    public void close() {
        threads.shutdown();
        try (cache) {
            var _ = threads.awaitTermination(WAIT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
