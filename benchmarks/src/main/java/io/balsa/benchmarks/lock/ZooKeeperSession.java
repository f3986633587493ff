package io.balsa.benchmarks.lock;

import io.balsa.benchmarks.load.Keys;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.Op;

final class ZooKeeperSession implements Session {
    private static final int PAUSE_MILLIS = 100;
    private static final int RETRIES = 10;

    private final CuratorFramework client;

    ZooKeeperSession(List<String> servers, Duration ttl) {
        int timeout = Math.toIntExact(ttl.toMillis());
        client = CuratorFrameworkFactory.newClient(
                String.join(",", servers), timeout, timeout, new ExponentialBackoffRetry(PAUSE_MILLIS, RETRIES));
        client.start();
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
                .map(key -> Op.delete(Keys.ZOOKEEPER_PARENT + "/" + key, -1))
                .toList();
        return client.getZookeeperClient().getZooKeeper().multi(deletes).size();
    }

    @Override
    public void close() {
        client.close();
    }
}
