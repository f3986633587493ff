package io.balsa.embedded;

import io.balsa.client.BalsaClient;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A Balsa server that runs inside the application, with a client for it. It has the same data directory, protocol and
 * settings as a standalone server.
 *
 * <pre>{@code
 * try (BalsaNode node = BalsaNode.builder().id("a").dataDir(dir).peers(peers).authentication(token).start()) {
 *     LeaderElection election = node.client().elect("scheduler", node.id(), held -> runJobs(held));
 *     ...
 * }
 * }</pre>
 *
 * <p>A node keeps the JVM alive until it is closed, and registers no shutdown hook. This class is thread-safe.
 */
public final class BalsaNode implements AutoCloseable {
    private final String id;
    private final String url;
    private final String etcdUrl;
    private final IsolatedServer server;
    private final BalsaClient client;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    /** Completes when the server has stopped, with the fatal error if there was one. */
    private final CompletableFuture<Optional<NodeFailedException>> stopped;

    private final @Nullable ClassLoader application = Thread.currentThread().getContextClassLoader();
    private final AtomicBoolean closed = new AtomicBoolean();

    BalsaNode(String id, IsolatedServer server, BalsaClient client) {
        ShutdownLog.rememberHandlers();
        this.id = id;
        this.url = server.url();
        this.etcdUrl = server.etcdUrl();
        this.server = server;
        this.client = client;
        this.stopped = server.ended()
                .handle((result, thrown) ->
                        Optional.ofNullable(thrown).map(cause -> NodeFailedException.of(id + " halted", cause)));
    }

    /** {@return a builder for a node} */
    public static NodeBuilder builder() {
        return new NodeBuilder();
    }

    /** Reports readiness and failure on separate threads, because the application's callbacks may block. */
    void monitor(Consumer<NodeFailedException> listener) {
        spawn("balsa-ready-", this::awaitReady);
        var _ = stopped.thenAccept(
                failure -> failure.ifPresent(fatal -> spawn("balsa-failure-", () -> listener.accept(fatal))));
    }

    private void spawn(String prefix, Runnable task) {
        Thread thread = new Thread(task, prefix + id);
        thread.setContextClassLoader(application);
        thread.start();
    }

    private void awaitReady() {
        if (server.awaitReady()) {
            ready.complete(null);
        } else {
            ready.completeExceptionally(awaitStopped()
                    .orElseGet(() -> new NodeFailedException(id + " was closed before it was ready", null)));
        }
    }

    private Optional<NodeFailedException> awaitStopped() {
        // In a ForkJoinPool, join() would run other tasks on this thread.
        Phaser done = new Phaser(1);
        var _ = stopped.whenComplete((result, failure) -> done.arrive());
        done.awaitAdvance(0);
        return failure();
    }

    IsolatedServer server() {
        return server;
    }

    /** {@return this node's ID, as given to the builder} */
    public String id() {
        return id;
    }

    /**
     * Returns the ID under which the cluster, the CLI and the dashboard know this node. An {@link #id} such as
     * {@code n1} is used as it is. Any other is hashed to {@code n} and nine digits.
     *
     * @return the server ID
     */
    public String serverId() {
        return ServerIds.of(id);
    }

    /**
     * Returns the server ID for a node ID, for example to add or remove that node as a member.
     *
     * @param id a node ID, such as {@code orders-3}
     * @return the server ID, as {@link #serverId()} returns it
     * @throws IllegalArgumentException if the node ID is invalid
     */
    public static String serverIdOf(String id) {
        return ServerIds.of(id);
    }

    /** {@return the URL of this node's HTTP API and dashboard, such as {@code http://127.0.0.1:8081}} */
    public String url() {
        return url;
    }

    /** {@return the URL for etcd clients, or empty unless {@link NodeBuilder#etcdPort} was set} */
    public Optional<String> etcdUrl() {
        return etcdUrl.isEmpty() ? Optional.empty() : Optional.of(etcdUrl);
    }

    /**
     * Returns the client that is connected to this node. It can be used before the node is ready: calls wait for a
     * leader until their deadline, and elections wait indefinitely.
     *
     * @return the shared client, which is closed with the node
     */
    public BalsaClient client() {
        return client;
    }

    /**
     * Returns a future that completes when this node has first joined a cluster with a leader. It stays complete if the
     * cluster later loses its quorum.
     *
     * @return the future, which fails with a {@link NodeFailedException} if the node stops before it is ready
     */
    public CompletableFuture<Void> ready() {
        return ready.copy();
    }

    /**
     * Checks whether this node knows a leader and has caught up with it, as {@code /readyz} does. It sends no request.
     *
     * @return whether the node is ready now
     */
    public boolean isReady() {
        return isRunning() && server.isReady();
    }

    /** {@return false once the node is being closed, or has stopped because of a fatal error} */
    public boolean isRunning() {
        return !closed.get() && !stopped.isDone();
    }

    /** {@return the fatal error that stopped this node, if any} */
    public Optional<NodeFailedException> failure() {
        return stopped.getNow(Optional.empty());
    }

    /**
     * Stops the node. It first closes the client, which interrupts the tasks of its elections. Locks and permits
     * that are still held expire with their TTL, because their holders may still be working.
     *
     * <p>If the node is the Raft leader, it then transfers leadership. When this method returns, the ports
     * and the data directory are free. An interrupt does not cut it short, and further calls have no effect.
     */
    @Override
    public void close() {
        if (closed.getAndSet(true)) {
            var _ = awaitStopped();
            return;
        }
        ShutdownLog.during(() -> {
            try {
                client.close();
            } finally {
                server.close();
            }
        });
    }
}
