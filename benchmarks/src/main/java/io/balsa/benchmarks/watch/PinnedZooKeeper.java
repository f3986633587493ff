package io.balsa.benchmarks.watch;

import io.balsa.benchmarks.cluster.Address;
import io.balsa.benchmarks.light.StoreClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessLock;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;

/** Uses Curator's recipes, and a session for each watch. Unlike those of the other systems, its events have no value. */
public final class PinnedZooKeeper implements PinnedClient {
    private static final int SESSION_MILLIS = 40_000;

    private final String server;
    private final CuratorFramework client;
    private final List<ZooKeeper> sessions = new ArrayList<>();

    public PinnedZooKeeper(Address address) {
        server = address.clientHostAndPort();
        client = CuratorFrameworkFactory.builder()
                .connectString(server)
                .ensembleTracker(false)
                .retryPolicy(new RetryOneTime(1))
                .build();
        client.start();
    }

    @Override
    public void put(String key) throws Exception {
        byte[] value = StoreClient.VALUE.getBytes(StandardCharsets.UTF_8);
        try {
            client.getZookeeperClient().getZooKeeper().setData(key, value, -1);
        } catch (KeeperException.NoNodeException first) {
            client.create().forPath(key, value);
        }
    }

    @Override
    public void watch(String key, Runnable onEvent) throws Exception {
        ZooKeeper session = new ZooKeeper(server, SESSION_MILLIS, event -> {});
        sessions.add(session);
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
        if (!lock.acquire(StoreClient.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IOException("timed out acquiring the " + resource);
        }
        return lock::release;
    }

    /** Closes the sessions concurrently, because each takes 100 ms. */
    @Override
    public void close() {
        ExecutorService threads = Executors.newCachedThreadPool();
        for (ZooKeeper session : sessions) {
            var unused = threads.submit(() -> session.close(SESSION_MILLIS));
        }
        threads.shutdown();
        client.close();
    }
}
