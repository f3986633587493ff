package io.balsa.port.etcd.reference;

import static io.balsa.port.etcd.Messages.bytes;
import static io.balsa.port.etcd.Messages.prefix;
import static io.balsa.port.etcd.Messages.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.etcd.proto.LeaseGrantRequest;
import io.balsa.etcd.proto.LeaseRevokeRequest;
import io.balsa.etcd.proto.LockRequest;
import io.balsa.port.etcd.EtcdClient;
import io.balsa.port.etcd.EtcdCluster;
import io.balsa.port.etcd.EtcdCluster.Peer;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.testkit.LocalNode;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Watches and waiting locks of etcd's Go client through restarts and outages, with the real etcdctl. The tag keeps it out of the Maven
 * tiers, which have no etcdctl. The system property {@code balsa.etcd.home} is its directory.
 */
@Timeout(600)
@Tag("on-demand")
final class EtcdctlOutagesTest {
    private static final Path PROGRAM =
            Path.of(Objects.requireNonNull(System.getProperty("balsa.etcd.home"), "set balsa.etcd.home"), "etcdctl");

    /** A running etcdctl. */
    private record Client(Process process, Path output) {
        /** Returns its output, without the client library's log. Fails if it has exited. */
        List<String> lines() throws IOException {
            boolean isAlive = process.isAlive();
            List<String> lines = Files.readAllLines(output);
            assertThat(isAlive).as("etcdctl is running; its output: %s", lines).isTrue();
            return lines.stream()
                    .filter(line -> !line.startsWith("{\"level\":"))
                    .toList();
        }

        void awaitLine(String line) {
            await().pollDelay(Duration.ZERO).atMost(EtcdClient.WAIT_MAX).until(() -> lines().contains(line));
        }
    }

    @TempDir
    Path directory;

    private final List<Client> clients = new ArrayList<>();
    private final List<Client> watchers = new ArrayList<>();
    private final List<String> written = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // Each test starts it.
    private EtcdCluster cluster;

    private List<Peer> peers = List.of();
    private String token = "";

    private void startCluster(int size) throws Exception {
        cluster = new EtcdCluster(directory, size);
        peers = IntStream.range(0, size).mapToObj(cluster::peer).toList();
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Client client : clients) {
            client.process().destroyForcibly().waitFor();
        }
        cluster.close();
    }

    private Client etcdctl(List<Peer> endpoints, String... arguments) throws IOException {
        List<String> line = new ArrayList<>(List.of(
                PROGRAM.toString(),
                endpoints.stream()
                        .map(peer -> "127.0.0.1:" + peer.port())
                        .collect(Collectors.joining(",", "--endpoints=", "")),
                "--dial-timeout=2m",
                "--command-timeout=2m",
                "--keepalive-timeout=2m"));
        if (!token.isEmpty()) {
            line.add("--user=app:" + token);
        }
        line.addAll(List.of(arguments));
        Path output = directory.resolve("etcdctl-" + clients.size());
        ProcessBuilder builder =
                new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCD"));
        Client client = new Client(builder.start(), output);
        clients.add(client);
        return client;
    }

    /** Repeats a call at the first server until it succeeds. */
    private <T> T call(Function<EtcdClient, T> request) {
        return await().pollDelay(Duration.ZERO)
                .atMost(EtcdClient.WAIT_MAX)
                .ignoreException(StatusRuntimeException.class)
                .until(
                        () -> {
                            try (EtcdClient client = peers.get(0).connect()) {
                                return request.apply(token.isEmpty() ? client : client.with("token", token));
                            }
                        },
                        Objects::nonNull);
    }

    private void watch(List<Peer> endpoints) throws IOException {
        watchers.add(etcdctl(endpoints, "watch", "--rev=1", "app/config"));
    }

    /** Writes a value, and checks that each watcher prints it after all earlier ones. */
    private void assertWatchersReceive(String value) throws IOException {
        call(client -> client.call(Methods.PUT, put("app/config", value).build()));
        written.addAll(List.of("PUT", "app/config", value));
        for (Client watcher : watchers) {
            watcher.awaitLine(value);
            assertThat(watcher.lines()).containsSubsequence(written);
        }
    }

    private void restart(Peer peer) throws Exception {
        peer.node().stop();
        cluster.start(peer);
    }

    private void createUser() throws IOException {
        LocalNode node = peers.get(0).node();
        Path file = directory.resolve("app.token");
        node.balsa("role", "set", "app", "--grant", "read,write,watch:app/");
        node.balsa("user", "set", "app", "--role", "app");
        node.balsa("token", "new", "app", "--write", file.toString());
        token = Files.readString(file).strip();
    }

    private void enableAuthentication() {
        peers.get(0)
                .node()
                .balsa(
                        "access",
                        "on",
                        "--write",
                        directory.resolve("operator.token").toString());
    }

    /** Takes the lock, and starts an etcdctl that waits for it. Returns the check that it then gets the lock, and only then. */
    private Runnable queueForLock(List<Peer> endpoints) throws IOException {
        long lease = call(client -> client.call(
                        Methods.LEASE_GRANT,
                        LeaseGrantRequest.newBuilder().setTTL(3_600).build()))
                .getID();
        call(client -> client.call(
                Methods.LOCK,
                LockRequest.newBuilder()
                        .setName(bytes("app/job"))
                        .setLease(lease)
                        .build()));
        Client waiter = etcdctl(endpoints, "lock", "--ttl=3600", "app/job");
        String key = await().atMost(EtcdClient.WAIT_MAX)
                .until(
                        () ->
                                call(client -> client.call(
                                                Methods.RANGE, prefix("app/job").build()))
                                        .getKvsList()
                                        .stream()
                                        .filter(item -> item.getLease() != lease)
                                        .map(item -> item.getKey().toStringUtf8())
                                        .collect(Collectors.joining()),
                        found -> !found.isEmpty());
        return () -> {
            assertThat(waiter.output()).content().doesNotContain(key + "\n");
            call(client -> client.call(
                    Methods.LEASE_REVOKE,
                    LeaseRevokeRequest.newBuilder().setID(lease).build()));
            waiter.awaitLine(key);
        };
    }

    @Test
    void watchSurvivesARollingRestartAndLockWaiterSurvivesAFullOutage() throws Exception {
        startCluster(3);
        Runnable handOver = queueForLock(peers);
        watch(peers);
        assertWatchersReceive("before");

        for (Peer peer : peers) {
            restart(peer);
            assertWatchersReceive("after the restart of " + peer.node().id);
        }

        // "etcdctl watch" requires a leader, so it may end now, as with etcd. The watch within "etcdctl lock" does not.
        peers.forEach(peer -> peer.node().stop());
        cluster.start(peers.get(0));
        try (EtcdClient client = peers.get(0).connect()) {
            // Outlasts the timeout of the request that resumes the watch.
            for (int i = 0; i < 2; i++) {
                assertThat(client.failure(Methods.RANGE, prefix("app").build()).code())
                        .isEqualTo(StatusCode.UNAVAILABLE);
            }
        }
        cluster.start(peers.get(1));
        cluster.start(peers.get(2));

        handOver.run();
    }

    /** Whether a client reauthenticates before the connection closes is a race, hence the repetitions. */
    @Test
    void clientsWithAPasswordSurviveGracefulRestarts() throws Exception {
        startCluster(1);
        createUser();
        enableAuthentication();
        Runnable handOver = queueForLock(peers);
        for (int i = 0; i < 12; i++) {
            watch(peers);
        }
        assertWatchersReceive("before");

        for (int i = 1; i <= 3; i++) {
            restart(peers.get(0));
            assertWatchersReceive("after restart " + i);
        }
        handOver.run();
    }

    @Test
    void clientsWithAPasswordSurviveTheEnablingOfAuthentication() throws Exception {
        startCluster(1);
        createUser();
        Runnable handOver = queueForLock(peers);
        watch(peers);
        assertWatchersReceive("before");

        enableAuthentication();

        assertWatchersReceive("after");
        handOver.run();
    }
}
