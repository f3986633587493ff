package io.balsa.benchmarks.light;

import io.balsa.benchmarks.cluster.Address;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;

/** Uses one Curator session, whose timeout is the lock's time to live. */
public final class ZooKeeperStoreClient implements StoreClient {
    private static final int RETRY_PAUSE_MILLIS = 100;
    private static final int RETRIES = 3;
    private static final int ANY_VERSION = -1;

    private final CuratorFramework client;
    private final CuratorCache cache;
    private final InterProcessMutex lock;
    private final InterProcessMutex briefLock;
    private final String path;

    public ZooKeeperStoreClient(List<Address> servers, String name, Duration lockTtl) {
        int timeout = Math.toIntExact(lockTtl.toMillis());
        String endpoints = servers.stream().map(Address::clientHostAndPort).collect(Collectors.joining(","));
        this.client = CuratorFrameworkFactory.newClient(
                endpoints, timeout, timeout, new ExponentialBackoffRetry(RETRY_PAUSE_MILLIS, RETRIES));
        this.cache = CuratorCache.build(client, PREFIX);
        this.lock = new InterProcessMutex(client, "/locks/" + name);
        this.briefLock = new InterProcessMutex(client, "/locks/" + name + "-brief");
        this.path = PREFIX + "/" + name;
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
        acquire(lock);
    }

    private void acquire(InterProcessMutex mutex) throws Exception {
        if (!mutex.acquire(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IOException("timed out acquiring the lock for " + path);
        }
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
        acquire(briefLock);
        return briefLock::release;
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
        return !lock.getParticipantNodes().isEmpty();
    }

    @Override
    public Leadership leadership() throws Exception {
        long epoch = StoreClient.await(put()) >>> Integer.SIZE;
        return new Leadership(epoch, 0);
    }

    @Override
    public void close() {
        cache.close();
        client.close();
    }
}
