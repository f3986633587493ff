package io.balsa.junit;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.ServerStatus;
import io.balsa.embedded.BalsaNode;
import io.balsa.embedded.NodeTesting;
import io.balsa.process.Ports;
import io.balsa.process.TcpProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An in-process cluster with fault injection. The servers are named {@code n1}, {@code n2} and so on. They listen on
 * 127.0.0.1 and store their data in a temporary directory. This class is thread-safe.
 *
 * <p>All ports are from the range 20000-31999. To use another range of at least 50 ports, set the system property or
 * environment variable {@code BALSA_TEST_PORTS}, for example to {@code 27000-27999}. Starting a cluster throws {@link
 * IllegalArgumentException} if that range is malformed or smaller, and {@link UncheckedIOException} if it is exhausted.
 */
public final class TestCluster implements AutoCloseable {
    static final int ELECTION_MILLIS_DEFAULT = 1_000;

    private static final Duration ELECTION_TIMEOUT_MIN = Duration.ofMillis(100);
    private static final Duration WAIT_MIN = Duration.ofSeconds(30);
    private static final Duration ANSWER_MAX = Duration.ofMillis(300);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final String LOG_LEVEL = "BALSA_LOG_LEVEL";
    /** The memory budget of each server, large enough for the default limits of a standalone server. */
    private static final int MEMORY_MIB = 512;

    /** The disk space for all servers, on a system that allocates their maps in advance. */
    private static final int DISK_MIB = 1024;

    private final Duration electionTimeout;
    /** The time limit of {@link #leader}, and the deadline of {@link #client}. */
    private final Duration waitMax;

    private final Path directory;
    /** The ports of the servers and of the proxies between them. */
    private final List<Integer> ports;

    private final Map<String, Integer> httpPorts = new TreeMap<>();
    private final Map<String, Integer> etcdPorts = new TreeMap<>();
    private final Map<String, Integer> raftPorts = new TreeMap<>();
    private final Map<String, Integer> nowherePorts = new TreeMap<>();
    /** The proxies between servers, keyed by the IDs of the source and the destination. */
    private final Map<List<String>, TcpProxy> links = new HashMap<>();

    /** The running servers by ID. */
    private final Map<String, BalsaNode> running = new ConcurrentHashMap<>();

    /** The clients from {@link #newClient}. */
    private final Map<BalsaClient, ClientLink> clientLinks = new ConcurrentHashMap<>();

    /** The cluster's own client, which tests cannot close. */
    private final BalsaClient monitor;

    private @Nullable BalsaClient client;
    private boolean closed;

    private TestCluster(int nodes, boolean etcd, Duration electionTimeout) throws IOException {
        // A single server has no election to lose, so a long timeout would only delay its restarts.
        this.electionTimeout = nodes == 1 ? ELECTION_TIMEOUT_MIN : electionTimeout;
        waitMax = Collections.max(List.of(WAIT_MIN, electionTimeout.multipliedBy(10)));
        ports = Ports.free(nodes * (etcd ? 4 : 3) + nodes * (nodes - 1));
        Iterator<Integer> unused = ports.iterator();
        for (int i = 1; i <= nodes; i++) {
            httpPorts.put("n" + i, unused.next());
            raftPorts.put("n" + i, unused.next());
            nowherePorts.put("n" + i, unused.next());
            if (etcd) {
                etcdPorts.put("n" + i, unused.next());
            }
        }
        try {
            for (String from : raftPorts.keySet()) {
                for (String to : raftPorts.keySet()) {
                    if (!from.equals(to)) {
                        links.put(List.of(from, to), new TcpProxy(unused.next(), raftPorts.get(to)));
                    }
                }
            }
            directory = Files.createTempDirectory("balsa-junit");
            monitor = BalsaClient.builder().endpoints(urls()).discovery(false).build();
        } catch (IOException | RuntimeException failed) {
            links.values().forEach(TcpProxy::close);
            Ports.release(ports);
            throw failed;
        }
    }

    /**
     * Starts a cluster, for tests that do not use {@link BalsaCluster}.
     *
     * @param nodes the number of servers
     * @return the cluster, which the caller must close
     * @throws IllegalArgumentException if the number of servers is not between 1 and 9
     * @throws UncheckedIOException if the directory or the sockets cannot be created
     */
    public static TestCluster start(int nodes) {
        return start(nodes, Duration.ofMillis(ELECTION_MILLIS_DEFAULT));
    }

    /**
     * Like {@link #start(int)}, with another election timeout.
     *
     * @param nodes the number of servers, from 1 to 9
     * @param electionTimeout see {@link BalsaCluster#electionTimeoutMillis}
     * @return the cluster, which the caller must close
     * @throws IllegalArgumentException if an argument is out of range
     * @throws UncheckedIOException if the directory or the sockets cannot be created
     */
    public static TestCluster start(int nodes, Duration electionTimeout) {
        return start(nodes, false, electionTimeout);
    }

    /**
     * Starts a cluster whose servers also serve etcd's v3 API, at {@link #etcdUrls}.
     *
     * @param nodes the number of servers
     * @return the cluster, which the caller must close
     * @throws IllegalArgumentException if the number of servers is not between 1 and 9
     * @throws UncheckedIOException if the directory or the sockets cannot be created
     */
    public static TestCluster startWithEtcd(int nodes) {
        return startWithEtcd(nodes, Duration.ofMillis(ELECTION_MILLIS_DEFAULT));
    }

    /**
     * Like {@link #startWithEtcd(int)}, with another election timeout.
     *
     * @param nodes the number of servers, from 1 to 9
     * @param electionTimeout see {@link BalsaCluster#electionTimeoutMillis}
     * @return the cluster, which the caller must close
     * @throws IllegalArgumentException if an argument is out of range
     * @throws UncheckedIOException if the directory or the sockets cannot be created
     */
    public static TestCluster startWithEtcd(int nodes, Duration electionTimeout) {
        return start(nodes, true, electionTimeout);
    }

    private static TestCluster start(int nodes, boolean etcd, Duration electionTimeout) {
        if (nodes < 1 || nodes > 9) {
            throw new IllegalArgumentException("a test cluster must have 1 to 9 servers; got " + nodes);
        }
        if (electionTimeout.compareTo(ELECTION_TIMEOUT_MIN) < 0
                || electionTimeout.compareTo(Duration.ofMinutes(1)) > 0) {
            throw new IllegalArgumentException(
                    "the election timeout must be 100 to 60,000 ms; got " + electionTimeout.toMillis() + " ms");
        }
        NodeTesting.limitLog(logLevel());
        TestCluster cluster;
        try {
            cluster = new TestCluster(nodes, etcd, electionTimeout);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        try {
            cluster.heal();
            return cluster;
        } catch (RuntimeException | Error failed) {
            try (cluster) { // A failure to close it must not hide the cause.
                throw failed;
            }
        }
    }

    /** {@return the IDs of all servers} */
    public List<String> nodes() {
        return List.copyOf(httpPorts.keySet());
    }

    /**
     * Returns the client URL of a server.
     *
     * @param node the server ID, such as {@code n1}
     * @return the URL
     * @throws IllegalArgumentException if the server ID is unknown
     */
    public String url(String node) {
        return "http://127.0.0.1:" + httpPorts.get(checked(node));
    }

    /** {@return the client URLs of all servers} */
    public List<String> urls() {
        return nodes().stream().map(this::url).toList();
    }

    /**
     * Returns the URL of a server for etcd clients. It stays the same when the server restarts.
     *
     * @param node the server ID, such as {@code n1}
     * @return the URL
     * @throws IllegalArgumentException if the server ID is unknown
     * @throws IllegalStateException if the cluster was started without the etcd port
     */
    public String etcdUrl(String node) {
        if (etcdPorts.isEmpty()) {
            throw new IllegalStateException(
                    "the etcd port is off; use @BalsaCluster(etcd = true) or TestCluster.startWithEtcd");
        }
        return "http://127.0.0.1:" + etcdPorts.get(checked(node));
    }

    /**
     * Returns the URLs of all servers for etcd clients.
     *
     * @return the URLs
     * @throws IllegalStateException if the cluster was started without the etcd port
     */
    public List<String> etcdUrls() {
        return nodes().stream().map(this::etcdUrl).toList();
    }

    /**
     * Returns a shared client for all servers. Its deadline is 30 seconds, or ten election timeouts if that is longer.
     * If a test has closed it, this method returns a new one.
     *
     * @return the client, which is closed with the cluster
     */
    public synchronized BalsaClient client() {
        if (client == null || (!closed && isClosed(client))) {
            client = BalsaClient.builder().endpoints(urls()).deadline(waitMax).build();
        }
        return client;
    }

    /** Only a closed client fails a call immediately with that code. The unused port keeps the call from the servers. */
    private boolean isClosed(BalsaClient shared) {
        CompletableFuture<ServerStatus> probe = shared.statusAsync("http://127.0.0.1:" + nowherePorts.get("n1"));
        probe.cancel(false);
        return probe.handle((status, failure) ->
                        failure instanceof BalsaException known && known.code().equals("closed"))
                .getNow(false);
    }

    /**
     * Creates a client for {@link #disconnect} and {@link #endLeases}. It has the same deadline as {@link #client}.
     *
     * @return the client, which is closed with the cluster unless the test closes it earlier
     * @throws UncheckedIOException if the sockets cannot be created
     */
    public synchronized BalsaClient newClient() {
        try {
            ClientLink link = new ClientLink(httpPorts.values());
            // With discovery, the client would find the servers' own addresses and bypass the proxies.
            BalsaClient created = BalsaClient.builder()
                    .endpoints(link.urls())
                    .discovery(false)
                    .deadline(waitMax)
                    .observer(link)
                    .build();
            clientLinks.put(created, link);
            return created;
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /**
     * Partitions one client from all servers, until {@link #reconnect} or {@link #heal} is called. Its traffic is blocked,
     * but its connections stay open. Its leases expire after their TTL, unless {@link #endLeases} revokes them sooner.
     *
     * @param target a client from {@link #newClient}
     * @throws IllegalArgumentException if the client is not from that method
     */
    public void disconnect(BalsaClient target) {
        linkOf(target).cut();
    }

    /**
     * Ends the partition of a client. The requests that it has sent meanwhile now reach the servers.
     *
     * @param target a client from {@link #newClient}
     * @throws IllegalArgumentException if the client is not from that method
     */
    public void reconnect(BalsaClient target) {
        linkOf(target).heal();
    }

    /**
     * Revokes all leases that one client has received, as if they had expired during a long pause. These include the leases
     * of its locks, leaderships, queue entries, permits and registrations. When this method returns, the servers reject
     * their fencing tokens.
     *
     * <p>The client notices the loss at its next renewal or fenced write. Its elections and registrations then resume with
     * new leases. To delay that, {@linkplain #disconnect disconnect} it first.
     *
     * @param target a client from {@link #newClient}, which may be disconnected or closed
     * @throws IllegalArgumentException if the client is not from that method
     * @throws BalsaException if the cluster is unavailable
     */
    public void endLeases(BalsaClient target) {
        linkOf(target).endLeases(client());
    }

    private ClientLink linkOf(BalsaClient target) {
        ClientLink link = clientLinks.get(Objects.requireNonNull(target, "target is null"));
        if (link == null) {
            throw new IllegalArgumentException("a fault of one client needs a client from this cluster's newClient()");
        }
        return link;
    }

    /**
     * Waits until a server reports that it is the leader.
     *
     * @return the leader's ID
     * @throws IllegalStateException if there is no leader within 30 seconds, or ten election timeouts if that is longer
     */
    public String leader() {
        long end = System.nanoTime() + waitMax.toNanos();
        while (true) {
            for (String node : nodes()) {
                String leader = leaderBy(node);
                if (leader != null) {
                    return leader;
                }
            }
            if (System.nanoTime() > end) {
                throw new IllegalStateException("no leader was elected within " + waitMax.toSeconds() + " s");
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    /** Returns {@code node} if that server reports that it is the leader, or null if not or if the request fails. */
    private @Nullable String leaderBy(String node) {
        try {
            ServerStatus status = monitor.status(url(node), CallOption.deadline(ANSWER_MAX));
            return status.role().equals("leader") ? node : null;
        } catch (BalsaException silent) {
            return null;
        }
    }

    /**
     * Stops a server abruptly, like {@code kill -9}. Acknowledged writes remain on its disk.
     *
     * @param node the server ID, such as {@code n1}
     * @throws IllegalArgumentException if the server ID is unknown
     */
    public synchronized void kill(String node) {
        BalsaNode server = running.remove(checked(node));
        if (server != null) {
            NodeTesting.kill(server);
        }
    }

    /**
     * Restarts a server. If it is running, it is first shut down gracefully.
     *
     * @param node the server ID, such as {@code n1}
     * @throws IllegalArgumentException if the server ID is unknown
     */
    public synchronized void restart(String node) {
        BalsaNode server = running.remove(checked(node));
        if (server != null) {
            server.close();
        }
        start(node);
    }

    private void start(String node) {
        // Advertise an unused port. Otherwise, peers would connect to the real address and bypass the proxies.
        String nowhere = "127.0.0.1:" + nowherePorts.get(node);
        BalsaNode server = BalsaNode.builder()
                .id(node)
                .clusterId("junit")
                .dataDir(directory.resolve(node))
                .http("127.0.0.1:" + httpPorts.get(node))
                .raft("127.0.0.1:" + raftPorts.get(node))
                .advertiseRaft(nowhere)
                .peers(peers(node))
                .memoryMib(MEMORY_MIB)
                .setting("etcd-port", Objects.toString(etcdPorts.get(node), ""))
                .electionTimeout(electionTimeout, electionTimeout.multipliedBy(2))
                .setting("scrub", "never")
                .setting("log-map-gb", "1")
                .setting("state-map-gb", "1")
                .setting("test-disk-mb", Integer.toString(DISK_MIB / httpPorts.size()))
                .setting("min-free-mb", "0")
                .start();
        running.put(node, server);
    }

    /** Returns the servers' log level. The default is errors only, because injected faults cause expected warnings. */
    private static System.Logger.Level logLevel() {
        String name = System.getProperty(LOG_LEVEL, System.getenv().getOrDefault(LOG_LEVEL, "ERROR"));
        return switch (name.toUpperCase(Locale.ROOT)) {
            case "OFF" -> System.Logger.Level.OFF;
            case "ERROR" -> System.Logger.Level.ERROR;
            case "WARN" -> System.Logger.Level.WARNING;
            default -> System.Logger.Level.ALL;
        };
    }

    private String peers(String node) {
        return nodes().stream()
                .map(peer -> peer + "=127.0.0.1:" + raftPort(node, peer))
                .collect(Collectors.joining(","));
    }

    /** Returns the port of the proxy between the two servers, or the server's own Raft port if they are the same. */
    private int raftPort(String from, String to) {
        TcpProxy link = links.get(List.of(from, to));
        return link == null ? Objects.requireNonNull(raftPorts.get(to)) : link.port();
    }

    /**
     * Freezes a server, like {@code SIGSTOP}, until {@link #resume} is called.
     *
     * @param node the server ID, such as {@code n1}
     * @throws IllegalArgumentException if the server ID is unknown
     */
    public synchronized void pause(String node) {
        BalsaNode server = running.get(checked(node));
        if (server != null) {
            NodeTesting.pause(server);
        }
    }

    /**
     * Resumes a paused server.
     *
     * @param node the server ID, such as {@code n1}
     * @throws IllegalArgumentException if the server ID is unknown
     */
    public synchronized void resume(String node) {
        BalsaNode server = running.get(checked(node));
        if (server != null) {
            NodeTesting.resume(server);
        }
    }

    /**
     * Partitions the given servers from the others. Traffic between the two sides is blocked, but connections stay
     * open. Clients can still reach all servers.
     *
     * @param side the IDs of the servers to isolate
     * @throws IllegalArgumentException if the server ID is unknown
     */
    public void partition(String... side) {
        Set<String> cut = new HashSet<>(List.of(side));
        cut.forEach(this::checked);
        links.forEach((ends, link) -> {
            if (cut.contains(ends.getFirst()) != cut.contains(ends.get(1))) {
                link.cut(TcpProxy.Direction.FORWARD);
                link.cut(TcpProxy.Direction.BACK);
            }
        });
    }

    /**
     * Removes all partitions, also of clients, resumes or restarts all stopped servers, and waits for a leader.
     *
     * @throws IllegalStateException if there is no leader within 30 seconds, or ten election timeouts if that is longer
     */
    public synchronized void heal() {
        links.values().forEach(TcpProxy::heal);
        clientLinks.values().forEach(ClientLink::heal);
        nodes().forEach(this::resume);
        // Start the servers concurrently, because a new cluster forms only when all of them have connected.
        CompletableFuture.allOf(nodes().stream()
                        .filter(node -> !running.containsKey(node))
                        .map(node -> CompletableFuture.runAsync(() -> start(node), TestCluster::onItsOwn))
                        .toArray(CompletableFuture[]::new))
                .join();
        leader();
    }

    private static void onItsOwn(Runnable task) {
        new Thread(task, "balsa-start").start();
    }

    private String checked(String node) {
        if (!httpPorts.containsKey(node)) {
            throw new IllegalArgumentException("unknown server " + node + "; the servers are " + nodes());
        }
        return node;
    }

    /** Stops all servers, deletes their data, and frees their ports for other clusters. */
    @Override
    public synchronized void close() {
        if (closed) {
            return; // Another cluster may have the ports by now.
        }
        closed = true;
        monitor.close();
        if (client != null) {
            client.close();
        }
        clientLinks.forEach((created, link) -> {
            link.heal(); // A closing client waits for its pending revocations.
            created.close();
            link.close();
        });
        running.values().parallelStream().forEach(NodeTesting::kill);
        running.clear();
        links.values().forEach(TcpProxy::close);
        Ports.release(ports);
        Directories.delete(directory);
    }
}
