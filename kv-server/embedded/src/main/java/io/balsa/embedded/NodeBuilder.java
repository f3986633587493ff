package io.balsa.embedded;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Configures and starts a {@link BalsaNode}. Only {@link #dataDir} is required for a single node. Environment variables
 * and configuration files are not read. This class is not thread-safe.
 */
public final class NodeBuilder {
    private static final int MEMORY_MIB_DEFAULT = 64;
    private static final int MEMORY_MIB_MIN = 32;

    private final NodeSettings settings = new NodeSettings();
    private final List<Consumer<ClientBuilder>> customizers = new ArrayList<>();
    private int memoryMib = MEMORY_MIB_DEFAULT;
    private Consumer<NodeFailedException> listener = failure -> {};

    NodeBuilder() {}

    /**
     * Sets the node's ID, which must stay the same across restarts. The default for a single node is {@code n1}.
     *
     * @param id a name of letters, digits, dots, underscores and hyphens; see {@link BalsaNode#serverId}
     * @return this builder
     */
    public NodeBuilder id(String id) {
        return setting("id", id);
    }

    /**
     * Sets the data directory, which must survive restarts and must not be shared with another node.
     *
     * @param directory the directory, which is created if it is missing
     * @return this builder
     */
    public NodeBuilder dataDir(Path directory) {
        return file("data-dir", directory);
    }

    /**
     * Sets the initial members, including this node. All of them must be running for a new cluster to form. Without
     * peers, the node is a cluster of one.
     *
     * @param raftAddresses the Raft address of each member by ID, such as {@code n1} and {@code 10.0.0.1:9081}
     * @return this builder
     */
    public NodeBuilder peers(Map<String, String> raftAddresses) {
        return peers(new TreeMap<>(raftAddresses)
                .entrySet().stream()
                        .map(peer -> peer.getKey() + "=" + peer.getValue())
                        .collect(Collectors.joining(",")));
    }

    /**
     * Sets the initial members, as {@link #peers(Map)} does.
     *
     * @param list such as {@code n1=10.0.0.1:9081,n2=10.0.0.2:9081,n3=10.0.0.3:9081}
     * @return this builder
     */
    public NodeBuilder peers(String list) {
        return setting("peers", list);
    }

    /**
     * Sets whether the node waits to be added to an existing cluster. This requires {@link #raft} and excludes
     * {@link #peers}.
     *
     * @param join whether to join an existing cluster
     * @return this builder
     */
    public NodeBuilder join(boolean join) {
        return setting("join", String.valueOf(join));
    }

    /**
     * Sets the cluster's name. Nodes with different names reject each other.
     *
     * @param name the name; the default is the one in the data directory, otherwise {@code balsa}
     * @return this builder
     */
    public NodeBuilder clusterId(String name) {
        return setting("cluster-id", name);
    }

    /**
     * Sets the address of the HTTP API and the dashboard. The default is {@code 127.0.0.1:8081}. Other machines are
     * served only with {@link #authentication}, or with the {@link #setting} {@code allow-unauthenticated}.
     *
     * @param hostAndPort the address to listen on; port 0 selects a free port
     * @return this builder
     */
    public NodeBuilder http(String hostAndPort) {
        return setting("http", hostAndPort);
    }

    /**
     * Sets the URL at which other clients reach this node. With TLS, the node's own client uses it too, so its host
     * must match the certificate.
     *
     * @param url the URL; the default is derived from {@link #http}
     * @return this builder
     */
    public NodeBuilder advertiseHttp(String url) {
        return setting("advertise-http", url);
    }

    /**
     * Also serves etcd's v3 API, on the host of {@link #http}. This turns history on. The port is closed by default.
     *
     * @param port the port, or 0 for a free one, which {@link BalsaNode#etcdUrl} reports
     * @return this builder
     */
    public NodeBuilder etcdPort(int port) {
        return setting("etcd-port", String.valueOf(port));
    }

    /**
     * Sets the address for connections from other nodes. The default is this node's address in {@link #peers}, or a
     * free loopback port for a single node.
     *
     * @param hostAndPort the address to listen on
     * @return this builder
     */
    public NodeBuilder raft(String hostAndPort) {
        return setting("raft", hostAndPort);
    }

    /**
     * Sets the address at which other nodes reach this one.
     *
     * @param hostAndPort the address; the default is this node's address in {@link #peers}, otherwise {@link #raft}
     * @return this builder
     */
    public NodeBuilder advertiseRaft(String hostAndPort) {
        return setting("advertise-raft", hostAndPort);
    }

    /**
     * Enables HTTPS for clients and mutual TLS between nodes. The node's client trusts the same CA.
     *
     * @param certificate a PEM file with this node's certificate
     * @param key a PEM file with its unencrypted private key
     * @param ca a PEM file with the CA certificates
     * @return this builder
     */
    public NodeBuilder tls(Path certificate, Path key, Path ca) {
        return file("tls-cert", certificate).file("tls-key", key).file("tls-ca", ca);
    }

    /**
     * Enables authentication, also between the nodes. Without it or {@link #tls}, a node does not start if its Raft
     * address is beyond loopback. The node's client uses the operator token, unless {@link #client} sets another one.
     *
     * @param operatorTokenFile a file with the same random token of at least 32 characters on every node
     * @return this builder
     */
    public NodeBuilder authentication(Path operatorTokenFile) {
        return setting("auth", "true").file("operator-token", operatorTokenFile);
    }

    /**
     * Sets how long the Raft leader may be unresponsive before it is replaced. The default is 1 to 2 seconds. The
     * minimum should exceed the application's longest garbage collection pause.
     *
     * @param min the shortest timeout
     * @param max the longest timeout, typically twice the minimum
     * @return this builder
     */
    public NodeBuilder electionTimeout(Duration min, Duration max) {
        return setting("election-ms", min.toMillis() + "-" + max.toMillis());
    }

    /**
     * Sets the memory budget for request bodies, unread responses, the watch history and the write buffer. The default
     * is 64 MiB, whatever the size of the heap. Memory is allocated on demand, and requests beyond the budget are
     * rejected.
     *
     * @param mib the budget in MiB
     * @return this builder
     * @throws IllegalArgumentException if the budget is less than 32 MiB
     */
    public NodeBuilder memoryMib(int mib) {
        if (mib < MEMORY_MIB_MIN) {
            throw new IllegalArgumentException("memoryMib must be at least " + MEMORY_MIB_MIN + "; got " + mib);
        }
        memoryMib = mib;
        return this;
    }

    /**
     * Sets any server setting. The value is checked by {@link #start}.
     *
     * @param name the name of an option of {@code balsa server} without the leading hyphens, such as {@code quota-mb}
     * @param value the value; {@code true} or {@code false} for a flag; empty to restore the default
     * @return this builder
     * @throws IllegalArgumentException if the name is malformed, or the setting applies only to a standalone server
     */
    public NodeBuilder setting(String name, String value) {
        settings.put(Objects.requireNonNull(name, "name is null"), Objects.requireNonNull(value, name + " is null"));
        return this;
    }

    private NodeBuilder file(String name, Path path) {
        return setting(
                name,
                Objects.requireNonNull(path, name + " is null").toAbsolutePath().toString());
    }

    /**
     * Adds a customizer for {@link BalsaNode#client}. Customizers run in order, after the node's own configuration.
     *
     * @param customizer sets a deadline, a token or an observer, for example
     * @return this builder
     */
    public NodeBuilder client(Consumer<ClientBuilder> customizer) {
        customizers.add(Objects.requireNonNull(customizer, "customizer is null"));
        return this;
    }

    /**
     * Sets the listener for a fatal error, such as a failed disk write. It is called at most once, on a dedicated
     * thread, after the server has stopped. It may close the node, start a new one or exit the process.
     *
     * @param listener the listener
     * @return this builder
     */
    public NodeBuilder onFailure(Consumer<NodeFailedException> listener) {
        this.listener = Objects.requireNonNull(listener, "listener is null");
        return this;
    }

    /**
     * Opens the data directory and the ports. This does not wait for other nodes; see {@link BalsaNode#ready}.
     *
     * @return the running node, which the caller must close
     * @throws IllegalArgumentException if a setting is missing, unknown or invalid
     * @throws NodeFailedException if the node cannot start, for example because a port or the directory is in use
     */
    public BalsaNode start() {
        String id = settings.id();
        List<String> arguments = settings.arguments(memoryMib);
        List<String> aliases = settings.aliases();
        if (!aliases.isEmpty()) {
            System.getLogger(BalsaNode.class.getName()).log(System.Logger.Level.INFO, String.join(", ", aliases));
        }
        IsolatedServer server = IsolatedServer.start(id, (long) memoryMib << 20, arguments);
        try {
            // The client uses only its own node, so it needs no route to the other nodes' HTTP ports.
            ClientBuilder client = BalsaClient.builder().endpoints(server.url()).discovery(false);
            String token = server.token();
            if (!token.isEmpty()) {
                client.token(token);
            }
            settings.addCredentials(client);
            customizers.forEach(customizer -> customizer.accept(client));
            BalsaNode node = new BalsaNode(id, server, client.build());
            node.monitor(listener);
            return node;
        } catch (RuntimeException | Error failure) {
            server.close();
            throw failure;
        }
    }
}
