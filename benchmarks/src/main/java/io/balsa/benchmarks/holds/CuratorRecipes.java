package io.balsa.benchmarks.holds;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.nodes.PersistentNode;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;

/** Uses one Curator session. Its mutex can only block, so each wait for a lock takes a thread. */
final class CuratorRecipes implements Recipes {
    private static final int CLOSERS = 64;

    private final CuratorFramework client;
    private final ExecutorService waiters =
            new ThreadPoolExecutor(0, Integer.MAX_VALUE, 0, TimeUnit.SECONDS, new SynchronousQueue<>());
    /** The recipes that would retry forever if only the client were closed. */
    private final List<Callable<Boolean>> closes = new ArrayList<>();

    private long ownEntries;

    CuratorRecipes(String server, Duration ttl) throws InterruptedException {
        client = CuratorFrameworkFactory.builder()
                .connectString(server)
                .ensembleTracker(false)
                .sessionTimeoutMs(Math.toIntExact(ttl.toMillis()))
                .retryPolicy(new RetryOneTime(1))
                .build();
        client.start();
        client.blockUntilConnected();
    }

    @Override
    public CompletableFuture<?> register(String key) {
        PersistentNode node =
                new PersistentNode(client, CreateMode.EPHEMERAL, false, key, VALUE.getBytes(StandardCharsets.UTF_8));
        node.start();
        closeLater(node);
        return CompletableFuture.completedFuture(node);
    }

    @Override
    public CompletableFuture<?> lock(String name) {
        CompletableFuture<Boolean> holds = new CompletableFuture<>();
        waiters.execute(() -> {
            try {
                new InterProcessMutex(client, name).acquire();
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
        LeaderLatch latch = new LeaderLatch(client, name);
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
            closeLater(latch);
        } catch (Exception failure) { // Curator declares Exception.
            leads.completeExceptionally(failure);
        }
        return leads;
    }

    private void closeLater(AutoCloseable recipe) {
        closes.add(() -> {
            recipe.close();
            return true;
        });
    }

    @Override
    public long count(Hold hold) throws Exception {
        ZooKeeper session = client.getZookeeperClient().getZooKeeper();
        try {
            // A lock's node may be created between the two reads, which must then not count as a holder.
            long descendants = session.getAllChildrenNumber(hold.directory());
            return hold == Hold.REGISTRATIONS
                    ? descendants
                    : descendants - session.getChildren(hold.directory(), false).size();
        } catch (KeeperException.NoNodeException empty) {
            return 0;
        }
    }

    @Override
    public long logIndex() throws Exception {
        return client.setData().forPath("/").getMzxid() - ++ownEntries;
    }

    @Override
    public void leave() throws InterruptedException {
        ExecutorService closers = Executors.newFixedThreadPool(CLOSERS);
        closers.invokeAll(closes);
        closers.shutdown();
        waiters.shutdownNow();
        var _ = waiters.awaitTermination(1, TimeUnit.MINUTES);
        client.close();
    }
}
