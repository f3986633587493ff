package io.balsa.benchmarks.client;

import static io.balsa.benchmarks.client.Store.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Gatherers;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.recipes.nodes.PersistentNode;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.ClientCnxnSocketNetty;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Uses one session: through Curator for recipes, and directly for everything else. It has neither leases nor TTLs. */
final class ZooKeeperStore extends ZooKeeperKeys implements Adapter {
    private static final int OPERATIONS_PER_MULTI = 1_000;
    private static final int BACKOFF_MILLIS = 100;
    private static final int RETRIES = 3;
    private static final int WATCH_SESSION_MILLIS = 40_000;
    private static final int CLOSERS = 64;

    private final CuratorFramework client;

    /** The mutex can only block, so each asynchronous acquisition takes a thread. */
    private final ExecutorService waiters =
            new ThreadPoolExecutor(0, Integer.MAX_VALUE, 0, TimeUnit.SECONDS, new SynchronousQueue<>());

    /** What must be closed before the client. A recipe would otherwise retry forever. */
    private final Queue<AutoCloseable> opened = new ConcurrentLinkedQueue<>();

    private final AtomicLong queryEntries = new AtomicLong();
    private volatile @Nullable String fence;

    ZooKeeperStore(Target target) throws Exception {
        ZKClientConfig config = new ZKClientConfig();
        if (target.authority() != null) {
            config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
            config.setProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, ClientCnxnSocketNetty.class.getName());
            config.setProperty(
                    "zookeeper.ssl.trustStore.location", target.authority().toString());
        }
        client = CuratorFrameworkFactory.builder()
                .connectString(String.join(",", target.servers()))
                .ensembleTracker(!target.hasOneServer())
                .sessionTimeoutMs(Math.toIntExact(target.ttl().toMillis()))
                .connectionTimeoutMs(Math.toIntExact(Math.min(target.ttl().toMillis(), TTL.toMillis())))
                .retryPolicy(
                        target.hasOneServer()
                                ? new RetryOneTime(1)
                                : new ExponentialBackoffRetry(BACKOFF_MILLIS, RETRIES))
                .zkClientConfig(config)
                .build();
        client.start();
        if (!client.blockUntilConnected(Math.toIntExact(WAIT.toSeconds()), TimeUnit.SECONDS)) {
            client.close();
            throw new IOException("no connection to " + target.servers());
        }
    }

    @Override
    ZooKeeper session() throws Exception {
        return client.getZookeeperClient().getZooKeeper();
    }

    /** Creates the lock's node beforehand, which would otherwise add five requests to the first acquisition. */
    @Override
    public Callable<Grant> lock(Recipe recipe, String name) throws Exception {
        createDirectory(name);
        return switch (recipe) {
            case LOCK, CONFIRMED_LOCK -> acquisition(new InterProcessMutex(client, path(name)));
            case SEMAPHORE -> acquisition(new InterProcessSemaphoreV2(client, path(name), PERMITS));
            case READ_LOCK -> acquisition(new InterProcessReadWriteLock(client, path(name)).readLock());
            case WRITE_LOCK -> acquisition(new InterProcessReadWriteLock(client, path(name)).writeLock());
        };
    }

    private static Callable<Grant> acquisition(InterProcessLock lock) {
        return () -> {
            if (!lock.acquire(WAIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException("timed out waiting for a lock");
            }
            return new Grant(Grant.NO_TOKEN, lock::release);
        };
    }

    private static Callable<Grant> acquisition(InterProcessSemaphoreV2 semaphore) {
        return () -> new Grant(
                Grant.NO_TOKEN,
                Objects.requireNonNull(
                        semaphore.acquire(WAIT.toSeconds(), TimeUnit.SECONDS), "timed out waiting for a permit"));
    }

    @Override
    public long locksHeld(String directory) throws Exception {
        return session().getEphemerals(path(directory)).size();
    }

    @Override
    public void create(String key, byte[] value, Put kind) throws Exception {
        if (kind == Put.FENCED) {
            acquireFence();
        }
        session()
                .create(
                        path(key),
                        value,
                        Ids.OPEN_ACL_UNSAFE,
                        kind == Put.LEASED ? CreateMode.EPHEMERAL : CreateMode.PERSISTENT);
    }

    private synchronized void acquireFence() throws Exception {
        if (fence == null) {
            fence = session().create("/fence", EMPTY, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
        }
    }

    @Override
    public CompletableFuture<?> put(String key, byte[] value, Put kind) {
        return switch (kind) {
            case PLAIN, LEASED -> put(key, value);
            case FENCED ->
                multi(List.of(
                        Op.check(Objects.requireNonNull(fence), ANY_VERSION),
                        Op.setData(path(key), value, ANY_VERSION)));
            case WITH_TTL -> throw new UnsupportedOperationException(kind.name());
        };
    }

    /** A false condition is reported as an exception. */
    @Override
    public CompletableFuture<Boolean> transact(String first, long overwrites, String second, byte[] value) {
        return multi(List.of(
                Op.setData(path(first), value, Math.toIntExact(overwrites)),
                Op.setData(path(second), value, ANY_VERSION)));
    }

    @Override
    public long overwrites(String key) throws Exception {
        return session().exists(path(key), false).getVersion();
    }

    @Override
    public CompletableFuture<?> append(String directory, byte[] value) {
        return call((session, result) -> session.create(
                path(directory) + "/q",
                value,
                Ids.OPEN_ACL_UNSAFE,
                CreateMode.PERSISTENT_SEQUENTIAL,
                (code, _, _, _) -> complete(result, code, true),
                null));
    }

    @Override
    public void incrementByCas(String key) throws Exception {
        while (true) {
            Stat stat = new Stat();
            long next =
                    Long.parseLong(new String(session().getData(path(key), false, stat), StandardCharsets.UTF_8)) + 1;
            try {
                session().setData(path(key), Long.toString(next).getBytes(StandardCharsets.UTF_8), stat.getVersion());
                return;
            } catch (KeeperException.BadVersionException conflict) {
                // Another client was faster.
            }
        }
    }

    @Override
    public void grantAndRevokeLease() {
        throw new UnsupportedOperationException("leases");
    }

    @Override
    public CompletableFuture<?> createAll(List<String> keys, byte[] value) {
        return multi(keys.stream()
                .map(key -> Op.create(path(key), value, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                .toList());
    }

    @Override
    public long count(String directory) throws Exception {
        Stat stat = session().exists(path(directory), false);
        return stat == null ? 0 : stat.getNumChildren();
    }

    @Override
    public long list(String directory) throws Exception {
        long bytes = 0;
        for (List<Op> reads : forEachChild(directory, Op::getData)) {
            for (OpResult result : session().multi(reads)) {
                bytes += ((OpResult.GetDataResult) result).getData().length;
            }
        }
        return bytes;
    }

    @Override
    public AutoCloseable watch(String directory, IntConsumer events) throws Exception {
        session()
                .addWatch(
                        path(directory),
                        event -> events.accept(event.getType() == Watcher.Event.EventType.NodeCreated ? 1 : 0),
                        AddWatchMode.PERSISTENT_RECURSIVE);
        return () -> session().removeAllWatches(path(directory), Watcher.WatcherType.Any, false);
    }

    @Override
    public long loadCache(String directory) throws Exception {
        CompletableFuture<Boolean> loaded = new CompletableFuture<>();
        try (CuratorCache cache = CuratorCache.build(client, path(directory))) {
            cache.listenable()
                    .addListener(CuratorCacheListener.builder()
                            .forInitialized(() -> loaded.complete(true))
                            .build());
            cache.start();
            await(loaded);
            return cache.size() - 1L; // It includes the directory.
        }
    }

    @Override
    public long deleteAll(String directory, int keys) throws Exception {
        List<List<Op>> deletes = forEachChild(directory, child -> Op.delete(child, ANY_VERSION));
        await(CompletableFuture.allOf(deletes.stream().map(this::multi).toArray(CompletableFuture<?>[]::new)));
        return deletes.stream().mapToLong(List::size).sum();
    }

    @Override
    public CompletableFuture<?> register(String key, String value) {
        PersistentNode node = new PersistentNode(
                client, CreateMode.EPHEMERAL, false, path(key), value.getBytes(StandardCharsets.UTF_8));
        node.start();
        opened.add(node);
        return CompletableFuture.completedFuture(node);
    }

    @Override
    public CompletableFuture<?> lockAsync(String name) {
        CompletableFuture<Boolean> holds = new CompletableFuture<>();
        waiters.execute(() -> {
            try {
                new InterProcessMutex(client, path(name)).acquire();
                holds.complete(true);
            } catch (Exception failure) { // Curator declares Exception.
                holds.completeExceptionally(failure);
            }
        });
        return holds;
    }

    @Override
    public CompletableFuture<?> campaign(String name) {
        CompletableFuture<Boolean> leads = new CompletableFuture<>();
        LeaderLatch latch = new LeaderLatch(client, path(name));
        latch.addListener(new LeaderLatchListener() {
            @Override
            public void isLeader() {
                leads.complete(true);
            }

            @Override
            public void notLeader() {}
        });
        try {
            latch.start();
            opened.add(latch);
        } catch (Exception failure) { // Curator declares Exception.
            leads.completeExceptionally(failure);
        }
        return leads;
    }

    @Override
    public Callable<Boolean> hold(String name) throws Exception {
        InterProcessMutex lock = new InterProcessMutex(client, path(name));
        var _ = acquisition(lock).call();
        return () -> {
            await(get(name)); // Brings this session's server up to date.
            return !lock.getParticipantNodes().isEmpty();
        };
    }

    @Override
    public LongSupplier cache(String directory) {
        CuratorCache cache = CuratorCache.build(client, path(directory));
        cache.start();
        opened.add(cache);
        return () -> cache.stream()
                .mapToLong(node -> node.getStat().getMzxid())
                .max()
                .orElse(0);
    }

    /** Opens a session for the watch. Unlike those of the other systems, its events have no value. */
    @Override
    public void watchKey(String key, Runnable onEvent) throws Exception {
        String servers = client.getZookeeperClient().getCurrentConnectionString();
        ZooKeeper own = new ZooKeeper(servers, WATCH_SESSION_MILLIS, _ -> {});
        opened.add(own);
        Watcher watcher = event -> {
            if (event.getType() != Watcher.Event.EventType.None) {
                onEvent.run();
            }
        };
        // The recursive mode registers one watch with the server, and the plain persistent mode two.
        own.addWatch(path(key), watcher, AddWatchMode.PERSISTENT_RECURSIVE);
    }

    @Override
    public long queueEntries(String directory) throws Exception {
        try {
            // A lock's node may be created between the two reads, which must then not count as a holder.
            long descendants = session().getAllChildrenNumber(path(directory));
            return descendants - count(directory);
        } catch (KeeperException.NoNodeException _) {
            return 0;
        }
    }

    @Override
    public long logIndex() throws Exception {
        return writeRoot() - queryEntries.get();
    }

    @Override
    public Leadership leadership() throws Exception {
        return new Leadership(writeRoot() >>> Integer.SIZE, 0);
    }

    /** Returns the ID of a new log entry, whose upper half is the leader's epoch. */
    private long writeRoot() throws Exception {
        long id = client.setData().forPath("/").getMzxid();
        queryEntries.incrementAndGet();
        return id;
    }

    /** Closes recipes and sessions concurrently, because each takes a request or 100 ms. */
    @Override
    public void close() {
        try (client) {
            try (ExecutorService closers = Executors.newFixedThreadPool(CLOSERS)) {
                for (AutoCloseable each : opened) {
                    var _ = closers.submit(() -> {
                        each.close();
                        return true;
                    });
                }
            }
            waiters.shutdownNow();
            var _ = waiters.awaitTermination(WAIT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns an operation for each child, in groups that fit into one request. */
    private List<List<Op>> forEachChild(String directory, Function<String, Op> operation) throws Exception {
        return session().getChildren(path(directory), false).stream()
                .map(child -> operation.apply(path(directory) + "/" + child))
                .gather(Gatherers.windowFixed(OPERATIONS_PER_MULTI))
                .toList();
    }

    private CompletableFuture<Boolean> multi(List<Op> operations) {
        return call(
                (session, result) -> session.multi(operations, (code, _, _, _) -> complete(result, code, true), null));
    }
}
