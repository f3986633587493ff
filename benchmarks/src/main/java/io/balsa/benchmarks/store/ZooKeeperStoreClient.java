package io.balsa.benchmarks.store;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.load.Keys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** Uses one Curator session, whose timeout is the time to live of its locks. */
public final class ZooKeeperStoreClient implements StoreClient, Session, PinnedClient {
    private static final int BACKOFF_MILLIS = 100;
    private static final int APPLICATION_RETRIES = 3;
    private static final int SESSION_RETRIES = 10;
    private static final int WATCH_SESSION_MILLIS = 40_000;
    private static final int ANY_VERSION = -1;

    private final CuratorFramework client;
    private final CuratorCache cache;
    private final String path;
    private final String lockPath;
    private final List<ZooKeeper> watchSessions = new ArrayList<>();

    private ZooKeeperStoreClient(CuratorFramework client, String name) {
        this.client = client;
        this.cache = CuratorCache.build(client, PREFIX);
        this.path = PREFIX + "/" + name;
        this.lockPath = "/locks/" + name;
    }

    public static StoreClient application(List<Address> servers, String name, Duration lockTtl) {
        List<String> endpoints =
                servers.stream().map(Address::clientHostAndPort).toList();
        return new ZooKeeperStoreClient(curator(endpoints, lockTtl, APPLICATION_RETRIES), name);
    }

    public static Session session(List<String> servers, Duration ttl) {
        CuratorFramework client = curator(servers, ttl, SESSION_RETRIES);
        client.start();
        return new ZooKeeperStoreClient(client, "");
    }

    public static PinnedClient pinned(Address server) {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(server.clientHostAndPort())
                .ensembleTracker(false)
                .retryPolicy(new RetryOneTime(1))
                .build();
        client.start();
        return new ZooKeeperStoreClient(client, "");
    }

    private static CuratorFramework curator(List<String> servers, Duration ttl, int retries) {
        int timeout = Math.toIntExact(ttl.toMillis());
        return CuratorFrameworkFactory.newClient(
                String.join(",", servers), timeout, timeout, new ExponentialBackoffRetry(BACKOFF_MILLIS, retries));
    }

    @Override
    public void connect() throws Exception {
        client.start();
        client.create().orSetData().creatingParentsIfNeeded().forPath(path);
    }

    @Override
    public void start() throws Exception {
        connect();
        cache.start();
        acquire(new InterProcessMutex(client, lockPath), lockPath);
    }

    private static AutoCloseable acquire(InterProcessLock lock, String name) throws Exception {
        if (!lock.acquire(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IOException("timed out acquiring " + name);
        }
        return lock::release;
    }

    @Override
    public CompletableFuture<Long> put() {
        byte[] value = VALUE.getBytes(StandardCharsets.UTF_8);
        return call((session, result) -> session.setData(
                path, value, ANY_VERSION, (code, at, context, stat) -> complete(result, code, stat), null));
    }

    @Override
    public CompletableFuture<?> get() {
        return call((session, result) -> {
            session.sync(path, (code, at, context) -> {}, null);
            session.getData(path, false, (code, at, context, data, stat) -> complete(result, code, stat), null);
        });
    }

    @Override
    public AutoCloseable lock() throws Exception {
        return acquire(new InterProcessMutex(client, lockPath + "-brief"), lockPath + "-brief");
    }

    /** Bypasses Curator's retries, which would repeat puts whose outcome is unknown. */
    private CompletableFuture<Long> call(BiConsumer<ZooKeeper, CompletableFuture<Long>> request) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        try {
            request.accept(client.getZookeeperClient().getZooKeeper(), result);
        } catch (Exception failed) { // getZooKeeper declares Exception.
            result.completeExceptionally(failed);
        }
        return result;
    }

    private static void complete(CompletableFuture<Long> result, int code, Stat stat) {
        if (code == KeeperException.Code.OK.intValue()) {
            result.complete(stat.getMzxid());
        } else {
            result.completeExceptionally(KeeperException.create(KeeperException.Code.get(code)));
        }
    }

    @Override
    public long cachedRevision() {
        return cache.stream().mapToLong(node -> node.getStat().getMzxid()).max().orElse(0);
    }

    @Override
    public boolean holdsLock() throws Exception {
        StoreClient.await(get()); // Brings this session's server up to date.
        return !new InterProcessMutex(client, lockPath).getParticipantNodes().isEmpty();
    }

    @Override
    public Leadership leadership() throws Exception {
        long epoch = StoreClient.await(put()) >>> Integer.SIZE;
        return new Leadership(epoch, 0);
    }

    @Override
    public CompletableFuture<?> campaign(String election) {
        CompletableFuture<LeaderLatch> leads = new CompletableFuture<>();
        LeaderLatch latch = new LeaderLatch(client, "/elections/" + election);
        latch.addListener(new LeaderLatchListener() {
            @Override
            public void isLeader() {
                leads.complete(latch);
            }

            @Override
            public void notLeader() {}
        });
        try {
            latch.start();
        } catch (Exception refused) { // LeaderLatch.start declares Exception.
            leads.completeExceptionally(refused);
        }
        return leads;
    }

    /** Uses a minimal read. Every request renews the session, and the client does not expose its pings. */
    @Override
    public Callable<?> renewal() {
        return () -> client.checkExists().forPath("/");
    }

    /** Lists the keys and deletes them in one transaction, because ZooKeeper cannot delete a prefix. */
    @Override
    public long deleteKeys() throws Exception {
        List<Op> deletes = client.getChildren().forPath(Keys.ZOOKEEPER_PARENT).stream()
                .filter(key -> key.startsWith(Keys.PREFIX))
                .map(key -> Op.delete(Keys.ZOOKEEPER_PARENT + "/" + key, ANY_VERSION))
                .toList();
        return client.getZookeeperClient().getZooKeeper().multi(deletes).size();
    }

    @Override
    public void put(String key) throws Exception {
        byte[] value = VALUE.getBytes(StandardCharsets.UTF_8);
        try {
            client.getZookeeperClient().getZooKeeper().setData(key, value, ANY_VERSION);
        } catch (KeeperException.NoNodeException first) {
            client.create().forPath(key, value);
        }
    }

    /** Opens a session for the watch. Unlike those of the other systems, its events have no value. */
    @Override
    public void watch(String key, Runnable onEvent) throws Exception {
        String server = client.getZookeeperClient().getCurrentConnectionString();
        ZooKeeper session = new ZooKeeper(server, WATCH_SESSION_MILLIS, event -> {});
        watchSessions.add(session);
        Watcher watcher = event -> {
            if (event.getType() != Watcher.Event.EventType.None) {
                onEvent.run();
            }
        };
        // The recursive mode registers one watch with the server, and the plain persistent mode two.
        session.addWatch(key, watcher, AddWatchMode.PERSISTENT_RECURSIVE);
    }

    @Override
    public AutoCloseable acquire(Resource resource) throws Exception {
        InterProcessLock lock = resource == Resource.LOCK
                ? new InterProcessMutex(client, "/lock")
                : new InterProcessSemaphoreMutex(client, "/semaphore");
        return acquire(lock, resource.name());
    }

    /** Closes the watches' sessions concurrently, because each takes 100 ms. */
    @Override
    public void close() {
        ExecutorService threads = Executors.newCachedThreadPool();
        for (ZooKeeper session : watchSessions) {
            var _ = threads.submit(() -> session.close(WATCH_SESSION_MILLIS));
        }
        threads.shutdown();
        cache.close();
        client.close();
    }
}
