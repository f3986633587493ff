package io.balsa.benchmarks.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;

/**
 * A session for puts and gets that is replaced when it expires. It does without Curator, which ends a disconnected
 * session by its own clock, and could thereby lengthen a failover.
 */
final class ZooKeeperSession extends ZooKeeperKeys {
    private static final int CLOSE_MILLIS = 1_000;

    private final CountDownLatch connected = new CountDownLatch(1);
    private final Target target;
    private volatile ZooKeeper session;
    private boolean isClosed;

    ZooKeeperSession(Target target) throws IOException, InterruptedException {
        this.target = target;
        this.session = open();
        if (!connected.await(Store.WAIT.toSeconds(), TimeUnit.SECONDS)) {
            close();
            throw new IOException("no connection to " + target.servers());
        }
    }

    private ZooKeeper open() throws IOException {
        return new ZooKeeper(
                String.join(",", target.servers()), Math.toIntExact(target.ttl().toMillis()), this::onEvent);
    }

    private synchronized void onEvent(WatchedEvent event) {
        if (event.getState() == KeeperState.SyncConnected) {
            connected.countDown();
        } else if (event.getState() == KeeperState.Expired && !isClosed) {
            try {
                session = open();
            } catch (IOException failure) {
                throw new UncheckedIOException("cannot open another session", failure);
            }
        }
    }

    @Override
    ZooKeeper session() {
        return session;
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        try {
            session.close(CLOSE_MILLIS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
