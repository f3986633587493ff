package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.Balsa;
import io.balsa.cli.launch.DoctorCommand;
import io.balsa.client.BalsaClient;
import io.balsa.port.admission.auth.Tokens;
import io.balsa.testkit.Directories;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers without certificates authenticate each other with the operator token. */
final class RaftPortTest {
    private final String token = Tokens.generate();
    private final List<LocalNode> nodes = new ArrayList<>();
    private String peers = "";

    @TempDir
    private Path directory;

    @BeforeEach
    void create() throws IOException {
        for (String id : List.of("n1", "n2", "n3")) {
            nodes.add(new LocalNode(directory, id));
        }
        peers = LocalNode.peers(nodes.toArray(LocalNode[]::new));
    }

    @AfterEach
    void stop() {
        nodes.forEach(LocalNode::kill);
    }

    private Path tokenFile(LocalNode node) {
        return directory.resolve(node.id + ".token");
    }

    private void give(LocalNode node, String secret) throws IOException {
        Path next = Files.writeString(Files.createTempFile(directory, "next", ""), secret + "\n");
        Files.move(next, tokenFile(node), StandardCopyOption.ATOMIC_MOVE);
    }

    private String[] withToken(LocalNode node, String... options) {
        return Stream.concat(Stream.of("--auth", "--operator-token=" + tokenFile(node)), Stream.of(options))
                .toArray(String[]::new);
    }

    private void startCluster() throws Exception {
        for (LocalNode node : nodes) {
            give(node, token);
            node.start(withToken(node, peers));
        }
        nodes.forEach(LocalNode::awaitReady);
        balsa("put", "db/password", "example-secret");
    }

    private String balsa(String... command) {
        LocalNode first = nodes.getFirst();
        return first.balsa(Stream.concat(Stream.of(command), Stream.of("--token-file=" + tokenFile(first)))
                .toArray(String[]::new));
    }

    private static boolean accepts(LocalNode node, String secret) throws ReflectiveOperationException {
        return node.raftThread().access().userOf(Tokens.credential(secret)) != null;
    }

    private static long lastLogIndex(LocalNode node) throws ReflectiveOperationException {
        return node.raftThread().status().log().lastIndex();
    }

    @Test
    void serverWithoutACredentialDoesNotStartBeyondLoopback() {
        LocalNode node = nodes.getFirst();
        assertThatThrownBy(() -> node.start("--raft=0.0.0.0:" + node.raftPort, "--auth"))
                .hasMessageContainingAll("--operator-token", "--tls-ca", "--tls-optional");
        assertThat(node.data).doesNotExist();
    }

    @Test
    void openRaftPortIsReportedOnceAuthenticationIsOn() throws Exception {
        LocalNode node = nodes.getFirst();
        String[] open = {
            LocalNode.peers(node), LocalNode.SOLE_VOTER, "--raft=0.0.0.0:" + node.raftPort, "--allow-unauthenticated"
        };
        node.start(open);
        node.awaitReady();
        assertThat(node.balsa("status")).doesNotContain("raft-open");
        Path operator = directory.resolve("operator.token");
        assertThat(node.balsa("access", "on", "--write=" + operator)).contains("act as a server", "--operator-token");
        String[] doctor = {"--endpoints=" + node.url, "--token-file=" + operator, "--timeout=2m"};
        assertThat(LocalNode.run(Balsa.forSingleCommand(new DoctorCommand()), doctor)
                        .output())
                .contains("raft-open");
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest status = HttpRequest.newBuilder(URI.create(node.url + "/v1/status"))
                    .header(
                            "Authorization",
                            "Bearer " + Files.readString(operator).strip())
                    .build();
            assertThat(http.send(status, BodyHandlers.ofString()).body())
                    .as("the status, which every user may read")
                    .contains("\"authentication\"")
                    .doesNotContain("raftPortOpen");
        }

        node.stop();
        give(node, token);
        node.start(withToken(node, open));
        node.awaitReady();
        assertThat(node.balsa("status", "--token-file=" + operator)).doesNotContain("raft-open");
    }

    @Test
    void onlyAServerWithTheTokenTakesAStoppedMembersPlace() throws Exception {
        startCluster();
        LocalNode third = nodes.getLast();
        third.stop();
        Directories.delete(third.data);

        third.startUntilLogged("the peer uses plain text, but this server requires TLS", peers);
        assertThat(lastLogIndex(third)).isZero();
        third.stop();

        give(third, Tokens.generate());
        third.startUntilLogged("the peer has another operator token", withToken(third, peers));
        assertThat(lastLogIndex(third)).isZero();

        give(third, token);
        third.awaitReady();
        third.awaitVoters(3);
        assertThat(accepts(third, token)).isTrue();
    }

    @Test
    @Tag("extended")
    void joiningServerNeedsOnlyTheToken() throws Exception {
        startCluster();
        LocalNode fourth = new LocalNode(directory, "n4");
        nodes.add(fourth);
        give(fourth, token);
        fourth.start(withToken(fourth, "--join"));
        balsa("member", "add", "n4=" + fourth.raft);
        fourth.awaitVoters(4);
    }

    @Test
    @Tag("extended")
    void changingTheTokenUnderLoadCostsNoElectionAndNoWrite() throws Exception {
        startCluster();
        String application =
                balsa("token", "new", "operator").strip().lines().findFirst().orElseThrow();
        String next = Tokens.generate();
        long term = nodes.getFirst().raftThread().status().term();
        try (Load load = new Load(nodes.getFirst().client().token(application).build())) {
            for (LocalNode node : nodes) {
                LocalNode.runUntilLogged("derived the TLS key", () -> give(node, next));
                load.awaitProgress();
            }
            for (LocalNode node : nodes) {
                await().atMost(LocalNode.WAIT_MAX).until(() -> accepts(node, next) && !accepts(node, token));
                assertThat(node.raftThread().status().term()).isEqualTo(term);
            }
            LocalNode third = nodes.getLast();
            third.stop();
            give(third, token);
            third.startUntilLogged("the peer has another operator token", withToken(third, peers));
            give(third, next);
            third.awaitReady();
            load.awaitProgress();
        }
    }

    @Test
    @Tag("extended")
    void previousTokenWorksUntilTheLastServerHasTheNewOne() throws Exception {
        startCluster();
        String next = Tokens.generate();
        LocalNode last = nodes.getLast();
        balsa("leader", "transfer", "n1");
        for (LocalNode node : nodes.subList(0, 2)) {
            give(node, next);
        }
        await().atMost(LocalNode.WAIT_MAX).until(() -> accepts(last, next));
        try (BalsaClient client = last.client().tokenFile(tokenFile(last)).build()) {
            await().during(Duration.ofSeconds(2))
                    .atMost(LocalNode.WAIT_MAX)
                    .until(() -> client.put("from", "the old file").modRevision() > 0);
            give(last, next);
            await().atMost(LocalNode.WAIT_MAX).until(() -> !accepts(last, token));
            assertThat(client.get("from")).isPresent();
        }
    }

    @Test
    @Tag("slow")
    void plainClusterSwitchesToTheTokenWithTwoRollingRestarts() throws Exception {
        for (LocalNode node : nodes) {
            give(node, token);
            node.start(peers);
        }
        nodes.forEach(LocalNode::awaitReady);
        try (Load load = new Load(nodes.getFirst().client().build())) {
            for (boolean isOptional : new boolean[] {true, false}) {
                for (LocalNode node : nodes) {
                    load.awaitProgress();
                    node.stop();
                    node.start(peers, "--operator-token=" + tokenFile(node), "--tls-optional=" + isOptional);
                    node.awaitReady();
                }
            }
            load.awaitProgress();
        }
    }

    @Test
    @Tag("slow")
    void tokenChangesWithThreeRollingRestarts() throws Exception {
        startCluster();
        String application =
                balsa("token", "new", "operator").strip().lines().findFirst().orElseThrow();
        String next = Tokens.generate();
        try (Load load = new Load(nodes.getFirst().client().token(application).build())) {
            for (int round = 1; round <= 3; round++) {
                for (LocalNode node : nodes) {
                    node.stop();
                    give(node, round == 1 ? token : next);
                    node.start(withToken(node, peers, "--tls-optional=" + (round < 3)));
                    node.awaitReady();
                    load.awaitProgress();
                }
            }
        }
        await().atMost(LocalNode.WAIT_MAX).until(() -> !accepts(nodes.getFirst(), token));
    }

    /** Writes continuously. Closing it throws the failure of a write, if any. */
    private static final class Load implements AutoCloseable {
        private final AtomicBoolean isRunning = new AtomicBoolean(true);
        private final AtomicLong writes = new AtomicLong();
        private final CompletableFuture<Void> done;

        Load(BalsaClient client) {
            done = CompletableFuture.runAsync(() -> write(client), Thread::startVirtualThread);
        }

        private void write(BalsaClient client) {
            try (client) {
                while (isRunning.get()) {
                    client.put("counter", Long.toString(writes.get()));
                    writes.incrementAndGet();
                }
            }
        }

        void awaitProgress() {
            long goal = writes.get() + 20;
            await().atMost(LocalNode.WAIT_MAX).until(() -> done.isDone() || writes.get() >= goal);
        }

        @Override
        public void close() {
            isRunning.set(false);
            done.join();
        }
    }
}
