package io.balsa.testkit;

import io.balsa.process.Ports;
import io.balsa.process.SlowDisk;
import io.balsa.testkit.RaftNetwork.Layout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;

/**
 * A cluster of server processes n1, n2, … on loopback, for tests and tools. By default, {@link #close} deletes their data, but
 * keeps their logs in {@code target/process-logs/NAME}.
 */
public final class ProcessCluster implements AutoCloseable {
    private static final String[] MAP_SIZES = {"--log-map-gb=2", "--state-map-gb=2"};

    private final Map<String, ServerProcess> servers = Collections.synchronizedMap(new LinkedHashMap<>());
    private final RaftNetwork network;
    private final List<String> java;
    private final Function<String, Path> data;
    private final @Nullable Path temporaryData;
    private final Path logs;
    private final Duration waitMax;
    private final KvHttp kv = new KvHttp();
    private final Thread killer = new Thread(this::killAll, "kill-servers");

    /** The settings of a cluster. By default, it has three servers of the classes under test, with default options. */
    public static final class Builder {
        private final String name;
        private final List<String> options = new ArrayList<>();
        private int size = 3;
        private Layout layout = Layout.DIRECT;
        private @Nullable List<String> java;
        private @Nullable Function<String, Path> data;
        private Path logs;

        /** Generous, because startup can be very slow on a busy machine. */
        private Duration waitMax = Duration.ofMinutes(3);

        private Builder(String name) {
            this.name = name;
            logs = Path.of("target", "process-logs", name);
        }

        /** Sets the number of initial members. */
        public Builder size(int servers) {
            size = servers;
            return this;
        }

        /** Adds options of {@code balsa server} for the initial members. */
        public Builder options(String... more) {
            options.addAll(List.of(more));
            return this;
        }

        /** Uses the name as the cluster ID, and limits the address space that the stores reserve. */
        public Builder withTestOptions() {
            return options("--cluster-id", name).options(MAP_SIZES);
        }

        /** Sets how the servers reach each other. */
        public Builder layout(Layout links) {
            layout = links;
            return this;
        }

        /** Sets the command that runs {@code balsa}. */
        public Builder java(List<String> command) {
            java = command;
            return this;
        }

        /** Sets the data directory for each server ID. The caller deletes them. */
        public Builder data(Function<String, Path> directoryOfId) {
            data = directoryOfId;
            return this;
        }

        /** Keeps the data directories and the logs in this directory. The caller deletes it. */
        public Builder in(Path directory) {
            logs = directory;
            return data(directory::resolve);
        }

        /** Sets the limit of each wait for readiness, a leader or convergence. */
        public Builder waitAtMost(Duration limit) {
            waitMax = limit;
            return this;
        }

        /** Configures the servers without starting them. */
        public ProcessCluster build() throws IOException {
            return new ProcessCluster(this);
        }

        /** Starts the servers, and waits until they are ready. */
        public ProcessCluster start() throws IOException {
            return build().started();
        }
    }

    private ProcessCluster(Builder settings) throws IOException {
        List<String> ids =
                IntStream.rangeClosed(1, settings.size).mapToObj(i -> "n" + i).toList();
        network = new RaftNetwork(settings.layout, ids);
        java = Objects.requireNonNullElseGet(settings.java, ServerProcess::java);
        if (settings.data == null) {
            Path directory = Files.createTempDirectory("balsa-" + settings.name);
            temporaryData = directory;
            data = directory::resolve;
        } else {
            temporaryData = null;
            data = settings.data;
        }
        logs = Files.createDirectories(settings.logs);
        waitMax = settings.waitMax;
        for (String id : ids) {
            ServerProcess server = add(id, network.memberOptions(id));
            server.addArguments(settings.options.toArray(String[]::new));
        }
        Runtime.getRuntime().addShutdownHook(killer);
    }

    /** Returns a builder. Clusters that run at the same time need different names. */
    public static Builder builder(String name) {
        return new Builder(name);
    }

    /**
     * Starts a cluster and waits until it is ready.
     *
     * @param more additional options for {@code balsa server}
     */
    public static ProcessCluster start(String name, int size, String preset, String... more) throws IOException {
        return usual(name, size, preset, more).start();
    }

    /** Starts three servers for a test that expects no election: their timeouts outlast the stalls of a busy machine. */
    public static ProcessCluster startSteady(String name, String... more) throws IOException {
        return usual(name, 3, "standard", LocalNode.STEADY).options(more).start();
    }

    /** Like {@link #startSteady}, with a proxy on every link between servers. */
    public static ProcessCluster startWithProxies(String name) throws IOException {
        return usual(name, 3, "standard", LocalNode.STEADY)
                .layout(Layout.PROXY_PER_LINK)
                .start();
    }

    /** Starts servers that each have a healthy {@link ServerProcess#disk}. Skips the test where that is unsupported. */
    public static ProcessCluster startWithSlowDisks(String name, int size, String preset, String... more)
            throws IOException {
        SlowDisk.unavailable().ifPresent(Assumptions::abort);
        ProcessCluster cluster = usual(name, size, preset, more).build();
        for (ServerProcess server : cluster.servers()) {
            server.useDisk(new SlowDisk(Path.of(cluster.dataOf(server.id()) + ".delay")));
        }
        return cluster.started();
    }

    private static Builder usual(String name, int size, String preset, String... more) {
        return builder(name)
                .size(size)
                .withTestOptions()
                .options("--preset", preset)
                .options(more);
    }

    private ProcessCluster started() throws IOException {
        try {
            startAll();
        } catch (IOException | RuntimeException | Error failure) {
            close();
            throw failure;
        }
        return this;
    }

    private ServerProcess add(String id, List<String> options) throws IOException {
        Path log = logs.resolve(id + ".log");
        Files.deleteIfExists(log);
        ServerProcess server = ServerProcess.of(java, id, dataOf(id), Ports.free(), network.address(id), log);
        server.addArguments(options.toArray(String[]::new));
        servers.put(id, server);
        return server;
    }

    /** Starts a server that is not one of the initial members. */
    public ServerProcess startAnother(String id, String... options) throws IOException {
        network.add(id);
        ServerProcess server = add(id, List.of(options));
        server.addArguments(MAP_SIZES);
        server.start();
        return server;
    }

    /** Starts all stopped servers, and waits until every server is ready. */
    public void startAll() throws IOException {
        start(servers());
    }

    /** Starts those of the given servers that are stopped, and waits until all of them are ready. */
    public void start(List<ServerProcess> targets) throws IOException {
        launch(targets);
        targets.forEach(this::awaitReady);
    }

    /** Like {@link #start(List)}, without waiting. */
    public void launch(List<ServerProcess> targets) throws IOException {
        for (ServerProcess server : targets) {
            if (!server.isAlive()) {
                server.start();
            }
        }
    }

    /** Waits until a server is ready, and fails if it exits. */
    public void awaitReady(ServerProcess server) {
        server.awaitReady(kv, waitMax);
    }

    /** Waits until one of the given servers reports the leader role, and returns it. */
    public ServerProcess awaitLeader(List<ServerProcess> among) {
        return awaitAny(
                "a leader among " + among,
                among,
                server -> server.isAlive()
                        && "leader".equals(kv.status(server.http()).get("role")));
    }

    public ServerProcess awaitLeader() {
        return awaitLeader(servers());
    }

    /** Waits until {@code --auth} has taken effect, and returns the operator token that the first leader has saved. */
    public String awaitOperatorToken() throws IOException {
        ServerProcess first = awaitAny(
                "the operator token", servers(), server -> server.logged().contains("the operator token is in"));
        return Files.readString(dataOf(first.id()).resolve("operator.token")).strip();
    }

    private interface ServerCondition {
        boolean holdsFor(ServerProcess server) throws IOException;
    }

    private ServerProcess awaitAny(String what, List<ServerProcess> among, ServerCondition condition) {
        List<ServerProcess> found = new ArrayList<>();
        Wait.until(what, waitMax, () -> {
            for (ServerProcess server : among) {
                if (condition.holdsFor(server)) {
                    return found.add(server);
                }
            }
            return false;
        });
        return found.getFirst();
    }

    /** Returns the status of a running server. Unlike {@link KvHttp#status}, it outlasts a stall of a busy machine. */
    public Map<String, String> status(ServerProcess server) {
        Map<String, String> status = new HashMap<>();
        Wait.until("the status of " + server, waitMax, () -> {
            server.checkAlive();
            status.putAll(kv.status(server.http()));
            return !status.isEmpty();
        });
        return status;
    }

    /** How far a server has applied its log. */
    public record Applied(long index, long revision) {}

    /** Waits until the given servers have applied the same complete log. Writes must have stopped. */
    public Applied awaitConvergence(List<ServerProcess> targets) {
        List<Applied> last = new ArrayList<>();
        Wait.until("the same log applied by " + targets, waitMax, () -> {
            last.clear();
            for (ServerProcess server : targets) {
                server.checkAlive();
                Map<String, String> status = kv.status(server.http());
                String index = status.get("lastApplied");
                if (index == null || !index.equals(status.get("lastLogIndex"))) {
                    return false;
                }
                last.add(new Applied(Long.parseLong(index), Long.parseLong(status.get("revision"))));
            }
            return last.stream().distinct().count() == 1;
        });
        return last.getFirst();
    }

    /** Like {@link #awaitConvergence} for all servers. */
    public void awaitSameRevision() {
        var _ = awaitConvergence(servers());
    }

    public ServerProcess server(String id) {
        return Objects.requireNonNull(servers.get(id), id);
    }

    public List<ServerProcess> servers() {
        return List.copyOf(servers.values());
    }

    public List<ServerProcess> othersThan(ServerProcess server) {
        return servers().stream().filter(other -> other != server).toList();
    }

    /** Returns the servers' client URLs. */
    public List<String> urls() {
        return servers().stream().map(server -> server.http().toString()).toList();
    }

    public Path dataOf(String id) {
        return data.apply(id);
    }

    public RaftNetwork network() {
        return network;
    }

    public KvHttp kv() {
        return kv;
    }

    /** Kills a server and removes it from {@link #servers}. */
    public void discard(ServerProcess server) {
        server.kill();
        forget(server);
    }

    /** Removes a server from {@link #servers} without stopping it. */
    public void forget(ServerProcess server) {
        servers.remove(server.id());
    }

    /** Kills a server and deletes its data directory. */
    public void wipe(ServerProcess server) throws IOException {
        server.kill();
        Directories.delete(dataOf(server.id()));
    }

    /** Kills those of the given servers that are running, all at the same time, and waits until they have exited. */
    public void kill(List<ServerProcess> targets) {
        List<ServerProcess> running =
                targets.stream().filter(ServerProcess::isAlive).toList();
        running.forEach(ServerProcess::killAsync);
        running.forEach(ServerProcess::awaitExit);
    }

    private void killAll() {
        kill(servers());
    }

    @Override
    public void close() throws IOException {
        killAll();
        network.close();
        try {
            Runtime.getRuntime().removeShutdownHook(killer);
        } catch (IllegalStateException _) {
            // Another shutdown hook is closing this cluster.
        }
        if (temporaryData != null) {
            Directories.delete(temporaryData);
        }
    }
}
