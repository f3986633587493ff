package io.balsa.server;

import static io.balsa.base.logging.ServerLog.LOG;

import io.balsa.raft.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;

/** Closes a server's resources in the reverse order of their creation. Not thread-safe. */
final class CloseStack {
    private final NodeId self;
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    CloseStack(NodeId self) {
        this.self = self;
    }

    <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }

    void closeAll() {
        while (!resources.isEmpty()) {
            try {
                resources.pop().close();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            } catch (Exception failure) { // Continue with the remaining resources.
                LOG.warn("{}: closing failed: {}", self, failure.toString());
            }
        }
    }
}
