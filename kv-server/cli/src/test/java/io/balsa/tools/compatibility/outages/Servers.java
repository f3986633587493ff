package io.balsa.tools.compatibility.outages;

import io.balsa.client.BalsaClient;
import io.balsa.process.Ports;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.compatibility.Build;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Three server processes, with at most one {@link Fault} at a time. */
final class Servers implements AutoCloseable {
    final List<ServerProcess> all = new ArrayList<>();

    private final List<Proxies> proxies = new CopyOnWriteArrayList<>();
    private final KvHttp http = new KvHttp();
    private volatile Fault fault = Fault.HEALTHY;

    /** The server that was the leader when the fault began. */
    private volatile @Nullable ServerProcess victim;

    /** Configures the servers, which {@link #start} starts. */
    Servers(Build build, Path work, String name, String timeouts) throws IOException {
        int[] raft = {Ports.free(), Ports.free(), Ports.free()};
        String peers = "--peers=n1=127.0.0.1:%d,n2=127.0.0.1:%d,n3=127.0.0.1:%d".formatted(raft[0], raft[1], raft[2]);
        for (int port : raft) {
            String id = "n" + (all.size() + 1);
            Path data = work.resolve(name + "-" + id);
            all.add(build.server(id, data, Path.of(data + ".log"), Ports.free(), port, peers, timeouts));
        }
    }

    /** Starts the servers that are not running, and waits until all are ready. */
    void start() throws IOException, InterruptedException {
        launch(all);
        for (ServerProcess server : all) {
            Build.await(server + " is ready", () -> http.isReady(server.http()));
        }
    }

    private static void launch(List<ServerProcess> servers) throws IOException {
        for (ServerProcess server : servers) {
            if (!server.isAlive()) {
                server.start();
            }
        }
    }

    List<String> urls() {
        return all.stream().map(server -> server.http().toString()).toList();
    }

    /** Returns a new set of proxies, which is closed with the servers. */
    Proxies newProxies() throws IOException {
        Proxies created = new Proxies(this);
        proxies.add(created);
        return created;
    }

    /** Waits for a leader that is not paused, and returns a client that is directly connected to it. */
    BalsaClient operator() throws IOException, InterruptedException {
        return BalsaClient.builder()
                .endpoints(awaitLeader().http().toString())
                .deadline(Duration.ofMinutes(1))
                .build();
    }

    private ServerProcess awaitLeader() throws IOException, InterruptedException {
        AtomicReference<ServerProcess> leader = new AtomicReference<>();
        Build.await("a leader", () -> {
            all.stream()
                    .filter(server -> server.isAlive() && !has(Fault.HUNG, server))
                    .filter(server -> "leader".equals(http.status(server.http()).get("role")))
                    .forEach(leader::set);
            return leader.get() != null;
        });
        return Objects.requireNonNull(leader.get());
    }

    boolean has(Fault expected, ServerProcess server) {
        return fault == expected && server.equals(victim);
    }

    void begin(Fault next) throws IOException, InterruptedException {
        ServerProcess leader = awaitLeader();
        victim = leader;
        fault = next;
        switch (next) {
            case HUNG -> leader.pause();
            case KILLED -> kill(List.of(leader));
            case NO_QUORUM ->
                kill(all.stream().filter(server -> !server.equals(leader)).toList());
            case DOWN -> kill(all);
            case HEALTHY, SLOW, CUT -> {}
        }
    }

    private void kill(List<ServerProcess> servers) {
        servers.forEach(ServerProcess::killAsync);
        for (ServerProcess server : servers) {
            server.awaitExit();
            proxies.forEach(each -> each.closeConnections(server));
        }
    }

    /** Ends the fault, and returns as soon as there is a leader. Call {@link #start} before the next fault. */
    void end() throws IOException, InterruptedException {
        if (fault == Fault.HUNG) {
            Objects.requireNonNull(victim).resume();
        }
        // Only one follower returns at first, so that the former leader wins and commits the requests in its log.
        launch(
                fault == Fault.NO_QUORUM
                        ? all.stream().filter(s -> !s.isAlive()).limit(1).toList()
                        : all);
        awaitLeader();
        fault = Fault.HEALTHY;
    }

    @Override
    public void close() {
        proxies.forEach(Proxies::close);
        all.stream().filter(ServerProcess::isAlive).forEach(ServerProcess::kill);
    }
}
