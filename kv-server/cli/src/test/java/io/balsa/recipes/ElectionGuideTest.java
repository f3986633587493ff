package io.balsa.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.client.BalsaClient;
import io.balsa.client.DistributedLock;
import io.balsa.client.Held;
import io.balsa.client.KeyValue;
import io.balsa.client.Right;
import io.balsa.client.Role;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The recipes of {@code docs/using/leader-election.md}, on three servers with authentication. */
@Tag("slow")
@Timeout(300)
final class ElectionGuideTest {
    private static final Path PYTHON = Path.of("/usr/bin/python3");
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final List<LocalNode> nodes = new ArrayList<>();
    private static final List<Process> programs = new ArrayList<>();

    @TempDir
    private static Path directory;

    private static BalsaClient client;
    private static String token;

    @BeforeAll
    static void startCluster() throws Exception {
        for (String id : List.of("n1", "n2", "n3")) {
            nodes.add(new LocalNode(directory, id));
        }
        for (LocalNode node : nodes) {
            start(node);
        }
        nodes.forEach(LocalNode::awaitReady);
        try (BalsaClient setup = nodes.get(0).client().build()) {
            setup.access().putRole(Role.named("app").with("", Right.LOCK).with("scheduler/", Right.WRITE));
            setup.access().putUser("app", List.of("app"));
            token = setup.access().newToken("app").secret();
            Files.writeString(directory.resolve("token"), token + "\n");
            client = nodes.get(0)
                    .client()
                    .endpoints(urls())
                    .token(setup.access().enable().orElseThrow().secret())
                    .build();
        }
    }

    @AfterAll
    static void stopCluster() {
        programs.forEach(Process::destroyForcibly);
        client.close();
        nodes.forEach(LocalNode::stop);
    }

    private static void start(LocalNode node) throws IOException, InterruptedException {
        node.start(LocalNode.peers(nodes.toArray(LocalNode[]::new)));
    }

    private static List<String> urls() {
        return nodes.stream().map(node -> node.url).toList();
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(1));
    }

    private static HttpRequest.Builder request(LocalNode node, String lock) {
        return HttpRequest.newBuilder(URI.create(node.url + "/v1/locks/" + lock))
                .header("Authorization", "Bearer " + token);
    }

    private static void awaitWaiters(String lock, int count) {
        await().ignoreExceptionsInstanceOf(IOException.class).untilAsserted(() -> {
            JsonNode holder = new ObjectMapper()
                    .readTree(HTTP.send(
                                    request(nodes.get(0), lock + "?queue").build(),
                                    HttpResponse.BodyHandlers.ofString())
                            .body());
            assertThat(holder.get("queue")).as("%s", holder).hasSize(count);
        });
    }

    /** Makes a server the Raft leader, and sends it a request that waits without an idempotency key. */
    private static CompletableFuture<HttpResponse<String>> waitAt(LocalNode leader, String lock) {
        await().ignoreExceptions()
                .until(() -> client.transferLeadership(leader.id).equals(leader.id));
        var response = HTTP.sendAsync(
                request(leader, lock + "?wait=60s")
                        .POST(HttpRequest.BodyPublishers.ofString("{\"ttl\":\"1h\"}"))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        awaitWaiters(lock, 1);
        return response;
    }

    @Test
    void changeOfTheRaftLeaderDropsAbandonedWaitersButNotTheHolder() throws Exception {
        LocalNode leader = nodes.get(2);
        DistributedLock lock = client.lock("plain").ttl(Duration.ofHours(1));
        Held first = lock.acquire(LocalNode.WAIT_MAX);
        var granted = waitAt(leader, "plain");
        first.close();
        long fence =
                new ObjectMapper().readTree(granted.get().body()).path("fence").asLong();

        var transferred = waitAt(leader, "plain");
        client.transferLeadership("n1");
        assertThat(transferred.get().body()).contains("leader_changed");
        awaitWaiters("plain", 0);

        // The leader restarts last, so its successor has forgotten the entry, and it must remove the entry itself.
        var restarted = waitAt(leader, "plain");
        for (LocalNode node : nodes) {
            node.stop();
            start(node);
            node.awaitReady();
        }
        assertThat(restarted.get().statusCode()).isEqualTo(503);
        awaitWaiters("plain", 0);

        var _ = waitAt(leader, "plain");
        leader.kill();
        awaitWaiters("plain", 0);
        start(leader);
        leader.awaitReady();
        assertThat(lock.holder().orElseThrow().fence()).isEqualTo(fence);
    }

    private static Process python(String value) throws IOException {
        return python(value, "-I", "election.py", "scheduler", value);
    }

    private static Process python(String log, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(PYTHON.toString(), "-E", "-S"));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(Path.of("../deploy/examples/python-election").toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(log).toFile());
        builder.environment().put("BALSA_ENDPOINTS", String.join(",", urls()));
        builder.environment().put("BALSA_TOKEN_FILE", directory.resolve("token").toString());
        Process program = builder.start();
        programs.add(program);
        return program;
    }

    private static void awaitWorkOf(String value) {
        client.delete("scheduler/heartbeat");
        await().untilAsserted(() -> assertThat(client.get("scheduler/heartbeat").map(KeyValue::valueText))
                .as(Files.readString(directory.resolve(value)))
                .contains(value));
    }

    private static void awaitRenewal(DistributedLock lock) {
        AtomicReference<Duration> before = new AtomicReference<>(Duration.ofDays(1));
        await().until(() -> {
            Duration now = lock.holder().orElseThrow().remaining();
            return now.minus(before.getAndSet(now)).toSeconds() >= 1;
        });
    }

    @Test
    void pythonLeaderSurvivesARollingRestartResignsAndIsFenced() throws Exception {
        assumeTrue(Files.isExecutable(PYTHON), "needs python3");
        DistributedLock lock = client.lock("scheduler");
        Process first = python("a");
        awaitWorkOf("a");
        long fence = lock.holder().orElseThrow().fence();
        python("b");
        awaitWaiters("scheduler", 1);
        long beforeRestarts = client.put("marker", "").modRevision();
        for (LocalNode node : nodes) {
            node.stop();
            awaitWorkOf("a");
            start(node);
            node.awaitReady();
        }
        awaitRenewal(lock);
        assertThat(lock.holder().orElseThrow().fence()).isEqualTo(fence);

        first.destroy();
        assertThat(first.waitFor()).isZero();
        long successor = lock.holder().orElseThrow().fence();
        assertThat(successor).as("the waiter's original queue entry").isStrictlyBetween(fence, beforeRestarts);
        awaitWorkOf("b");
        awaitWaiters("scheduler", 0);

        CompletableFuture<Held> next = lock.acquireAsync(LocalNode.WAIT_MAX);
        awaitWaiters("scheduler", 1);
        client.endLease(successor);
        client.delete("scheduler/heartbeat");
        awaitWaiters("scheduler", 1);
        assertThat(client.get("scheduler/heartbeat"))
                .as("a write of the deposed leader")
                .isEmpty();
        next.get().close();
        awaitWorkOf("b");
    }

    @Test
    void pythonLeaderLogsALeaseThatRanOutDuringAPause() throws Exception {
        assumeTrue(Files.isExecutable(PYTHON), "needs python3");
        String script = """
                import sys, election
                def work(term):
                    resumed = election.now() + election.TTL
                    election.now = lambda: resumed
                    sys.exit(term.is_alive())
                election.elect(election.Cluster(), "paused", "", work)
                """;
        assertThat(python("paused", "-B", "-c", script).waitFor()).isZero();
        assertThat(directory.resolve("paused")).content().contains("lost the lease: it was not renewed in time");
    }
}
