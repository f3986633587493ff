package io.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.process.Ports;
import io.balsa.process.SlowDisk;
import io.balsa.process.TcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;

/**
 * A cluster of server processes n1, n2, … on 127.0.0.1. {@link #close} kills them and deletes their data, but keeps
 * their logs in {@code target/process-logs/NAME}.
 */
public final class ProcessCluster implements AutoCloseable {
    /** Generous, because startup can be very slow on a busy machine. */
    private static final Duration READY_MAX = Duration.ofMinutes(3);

    private static final Duration CONVERGED_MAX = Duration.ofMinutes(3);

    private final Path data;
    private final Map<String, ServerProcess> servers = new LinkedHashMap<>();
    private final Map<String, Integer> raftPorts = new LinkedHashMap<>();
    private final String name;
    /** Keyed by source and destination, as in {@code n1>n2}. */
    private final Map<String, TcpProxy> proxies = new TreeMap<>();

    private final KvHttp kv = new KvHttp();
    private final Thread killer = new Thread(this::killAll, "kill-servers");

    private ProcessCluster(String name, int size, String preset, boolean withProxies, List<String> more)
            throws IOException {
        this.name = name;
        data = Files.createTempDirectory("balsa-" + name);
        Path logs = Files.createDirectories(Path.of("target", "process-logs", name));
        for (int i = 1; i <= size; i++) {
            raftPorts.put("n" + i, Ports.free());
        }
        for (String id : raftPorts.keySet()) {
            Path log = logs.resolve(id + ".log");
            Files.deleteIfExists(log);
            int httpPort = Ports.free();
            List<String> arguments = new ArrayList<>(List.of(
                    "--id",
                    id,
                    "--data-dir",
                    data.resolve(id).toString(),
                    "--http",
                    "127.0.0.1:" + httpPort,
                    "--raft",
                    "127.0.0.1:" + raftPorts.get(id),
                    "--peers",
                    peersOf(id, raftPorts, withProxies),
                    "--preset",
                    preset,
                    "--cluster-id",
                    name,
                    "--log-map-gb",
                    "2",
                    "--state-map-gb",
                    "2"));
            if (withProxies) {
                // Advertise an unused port, so that peers cannot bypass the proxies.
                arguments.addAll(List.of("--advertise-raft", "127.0.0.1:" + Ports.free()));
            }
            arguments.addAll(more);
            servers.put(id, new ServerProcess(id, httpPort, arguments, log));
        }
        Runtime.getRuntime().addShutdownHook(killer);
    }

    /** Starts a server that is not one of the initial members. */
    public ServerProcess startAnother(String id, String... arguments) throws IOException {
        int httpPort = Ports.free();
        if (!raftPorts.containsKey(id)) {
            raftPorts.put(id, Ports.free());
        }
        List<String> all = new ArrayList<>(List.of(
                "--id",
                id,
                "--data-dir",
                dataOf(id).toString(),
                "--http",
                "127.0.0.1:" + httpPort,
                "--raft",
                raftAddress(id),
                "--log-map-gb",
                "2",
                "--state-map-gb",
                "2"));
        all.addAll(List.of(arguments));
        Path log = Path.of("target", "process-logs", name, id + ".log");
        Files.deleteIfExists(log);
        ServerProcess server = new ServerProcess(id, httpPort, all, log);
        servers.put(id, server);
        server.start();
        return server;
    }

    public String raftAddress(String id) {
        return "127.0.0.1:" + raftPorts.get(id);
    }

    /** Assigns a new Raft port, which the next {@link #startAnother} with this ID uses. */
    public void move(String id) throws IOException {
        raftPorts.put(id, Ports.free());
    }

    public Path dataOf(String id) {
        return data.resolve(id);
    }

    /** Waits until {@code --auth} has taken effect, and returns the operator token that the first leader has saved. */
    public String awaitOperatorToken() throws IOException {
        Optional<ServerProcess> first = await("the operator token")
                .atMost(Duration.ofMinutes(2))
                .until(this::serverWithOperatorToken, Optional::isPresent);
        return Files.readString(dataOf(first.orElseThrow().id()).resolve("operator.token"))
                .strip();
    }

    private Optional<ServerProcess> serverWithOperatorToken() throws IOException {
        for (ServerProcess server : servers()) {
            if (server.logged().contains("the operator token is in")) {
                return Optional.of(server);
            }
        }
        return Optional.empty();
    }

    /** Kills a server and removes it from {@link #servers}. */
    public void discard(ServerProcess server) {
        server.kill();
        servers.remove(server.id());
    }

    /** Removes a server from {@link #servers} without stopping it. */
    public void forget(ServerProcess server) {
        servers.remove(server.id());
    }

    /** Kills a server and deletes its data directory. */
    public void wipe(ServerProcess server) throws IOException {
        server.kill();
        delete(dataOf(server.id()));
    }

    private String peersOf(String id, Map<String, Integer> raftPorts, boolean withProxies) throws IOException {
        List<String> peers = new ArrayList<>();
        for (Map.Entry<String, Integer> peer : raftPorts.entrySet()) {
            int port = peer.getValue();
            if (withProxies && !peer.getKey().equals(id)) {
                TcpProxy proxy = new TcpProxy(Ports.free(), port);
                proxies.put(id + ">" + peer.getKey(), proxy);
                port = proxy.port();
            }
            peers.add(peer.getKey() + "=127.0.0.1:" + port);
        }
        return String.join(",", peers);
    }

    /**
     * Starts a cluster and waits until it is ready.
     *
     * @param more additional options for {@code balsa server}
     */
    public static ProcessCluster start(String name, int size, String preset, String... more) throws IOException {
        return start(name, size, preset, false, List.of(more));
    }

    /** Three servers for a test that expects no election: their timeouts outlast the stalls of a busy machine. */
    public static ProcessCluster startSteady(String name, String... more) throws IOException {
        return start(
                name,
                3,
                "standard",
                false,
                Stream.concat(Stream.of(LocalNode.STEADY), Stream.of(more)).toList());
    }

    /** Like {@link #startSteady}, with a {@link TcpProxy} on every link between servers. */
    public static ProcessCluster startWithProxies(String name) throws IOException {
        return start(name, 3, "standard", true, List.of(LocalNode.STEADY));
    }

    private static ProcessCluster start(String name, int size, String preset, boolean withProxies, List<String> more)
            throws IOException {
        return started(new ProcessCluster(name, size, preset, withProxies, more));
    }

    /** Starts servers that each have a healthy {@link ServerProcess#disk}. Skips the test where that is unsupported. */
    public static ProcessCluster startWithSlowDisks(String name, int size, String preset, String... more)
            throws IOException {
        SlowDisk.unavailable().ifPresent(Assumptions::abort);
        ProcessCluster cluster = new ProcessCluster(name, size, preset, false, List.of(more));
        cluster.servers.forEach((id, server) -> server.useDisk(new SlowDisk(cluster.data.resolve(id + ".delay"))));
        return started(cluster);
    }

    private static ProcessCluster started(ProcessCluster cluster) throws IOException {
        try {
            cluster.startAll();
        } catch (IOException | RuntimeException | Error failure) {
            cluster.close();
            throw failure;
        }
        return cluster;
    }

    public void startAll() throws IOException {
        for (ServerProcess server : servers.values()) {
            if (!server.isAlive()) {
                server.start();
            }
        }
        for (ServerProcess server : servers.values()) {
            awaitReady(server);
        }
    }

    public void awaitReady(ServerProcess server) {
        await("ready: " + server)
                .atMost(READY_MAX)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> {
                    assertThat(server.isAlive()).as("%s is running", server).isTrue();
                    return kv.isReady(server.http());
                });
    }

    public ServerProcess server(String id) {
        return Objects.requireNonNull(servers.get(id), id);
    }

    public List<ServerProcess> servers() {
        return List.copyOf(servers.values());
    }

    public List<ServerProcess> othersThan(ServerProcess server) {
        return servers.values().stream().filter(other -> other != server).toList();
    }

    public KvHttp kv() {
        return kv;
    }

    /** Waits until one of the given servers reports the leader role, and returns it. */
    public ServerProcess awaitLeader(List<ServerProcess> among) {
        ServerProcess[] found = new ServerProcess[1];
        await("a leader among " + among)
                .atMost(READY_MAX)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> {
                    for (ServerProcess server : among) {
                        if (server.isAlive()
                                && "leader".equals(kv.status(server.http()).get("role"))) {
                            found[0] = server;
                            return true;
                        }
                    }
                    return false;
                });
        return found[0];
    }

    public ServerProcess awaitLeader() {
        return awaitLeader(servers());
    }

    /** Blocks traffic from {@code from} to {@code to}. Transport-level replies on that connection still arrive. */
    public void cut(ServerProcess from, ServerProcess to) {
        proxy(from, to).cut(TcpProxy.Direction.FORWARD);
    }

    public void heal() {
        proxies.values().forEach(TcpProxy::heal);
    }

    private TcpProxy proxy(ServerProcess from, ServerProcess to) {
        return Objects.requireNonNull(proxies.get(from.id() + ">" + to.id()), "started without proxies");
    }

    /** Waits until all servers have applied the same revision, and returns it. Writes must have stopped. */
    public long awaitSameRevision() {
        Map<String, @Nullable String> last = new TreeMap<>();
        await("the same revision everywhere: " + last)
                .atMost(CONVERGED_MAX)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> {
                    for (ServerProcess server : servers.values()) {
                        Map<String, String> status = kv.status(server.http());
                        last.put(
                                server.id(),
                                status.get("revision") + " " + status.get("lastApplied") + " "
                                        + status.get("lastLogIndex"));
                        if (!Objects.equals(status.get("lastApplied"), status.get("lastLogIndex"))) {
                            return false;
                        }
                    }
                    return last.values().stream().distinct().count() == 1;
                });
        String text = Objects.requireNonNull(last.values().iterator().next());
        return Long.parseLong(text.substring(0, text.indexOf(' ')));
    }

    private void killAll() {
        for (ServerProcess server : servers.values()) {
            if (server.isAlive()) {
                server.killAsync();
            }
        }
    }

    @Override
    public void close() throws IOException {
        killAll();
        for (ServerProcess server : servers.values()) {
            if (server.isAlive()) {
                server.awaitExit();
            }
        }
        proxies.values().forEach(TcpProxy::close);
        Runtime.getRuntime().removeShutdownHook(killer);
        delete(data);
    }

    public static void delete(Path directory) throws IOException {
        List<Path> files;
        try (Stream<Path> walk = Files.walk(directory)) {
            files = walk.sorted(Comparator.reverseOrder()).collect(Collectors.toList());
        }
        for (Path file : files) {
            Files.deleteIfExists(file);
        }
    }
}
