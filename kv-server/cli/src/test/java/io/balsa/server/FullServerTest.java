package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.Balsa;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Lease;
import io.balsa.client.NotAppliedException;
import io.balsa.port.http.RawConnection;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients and commands against real servers that have reached their connection limit. */
@Timeout(600)
@Tag("extended")
final class FullServerTest {
    private static final int LIMIT = 20;

    private final List<LocalNode> nodes = new ArrayList<>();
    private final List<RawConnection> crowd = new ArrayList<>();

    @TempDir
    Path directory;

    @BeforeEach
    void start() throws Exception {
        for (String id : List.of("n1", "n2", "n3")) {
            nodes.add(new LocalNode(directory, id));
        }
        String peers = LocalNode.peers(nodes.toArray(LocalNode[]::new));
        for (LocalNode node : nodes) {
            node.start(peers, "--max-connections=" + LIMIT, "--client-connections=" + LIMIT, "--client-idle-s=600");
        }
        nodes.forEach(LocalNode::awaitReady);
        nodes.get(0).balsa("leader", "transfer", "n1");
    }

    @AfterEach
    void stop() throws IOException {
        for (RawConnection wire : crowd) {
            wire.close();
        }
        nodes.forEach(LocalNode::kill);
    }

    private boolean connect(LocalNode node) throws IOException {
        RawConnection wire = new RawConnection(node.httpPort);
        crowd.add(wire);
        String response = wire.send("GET /version HTTP/1.1\r\nHost: h\r\n\r\n").readResponse();
        return !response.toLowerCase(Locale.ROOT).contains("connection: close");
    }

    private void fill(LocalNode node) {
        await().pollInterval(Duration.ofMillis(1)).until(() -> !connect(node));
    }

    private LocalNode.Run balsa(String command) {
        String[] arguments = (command + " --timeout=30s --endpoints=" + nodes.get(1).url).split(" ");
        return LocalNode.run(Balsa.commandLine(Map.of(), arguments), arguments);
    }

    @Test
    void aFindingWarnsBeforeTheLimit() throws IOException {
        assertThat(balsa("status").output()).contains("healthy").doesNotContain("connections");
        for (int i = 0; i < LIMIT * 8 / 10; i++) {
            assertThat(connect(nodes.get(2))).isTrue();
        }
        assertThat(balsa("status").output()).contains("healthy", "many-connections: n3", "--max-connections");
    }

    @Test
    void newClientsWriteThroughAFollowerWhileTheLeaderIsFull() {
        fill(nodes.get(0));
        try (BalsaClient client = nodes.get(0)
                .client()
                .endpoints(nodes.stream().map(node -> node.url).toArray(String[]::new))
                .build()) {
            Lease lease = client.lease(Duration.ofSeconds(30));
            for (int i = 0; i < 20; i++) {
                client.put("key", "value", CallOption.lease(lease));
            }
            assertThat(client.get("key")).isPresent();
        }
    }

    @Test
    void operatorsAndConnectedClientsAreServedWhileAllServersAreFull() {
        try (BalsaClient connected = nodes.get(0).client().build();
                BalsaClient late = nodes.get(0).client().build()) {
            connected.put("key", "before");
            nodes.forEach(this::fill);

            connected.put("key", "after");
            assertThatThrownBy(() -> late.put("key", "late", CallOption.deadline(Duration.ofSeconds(5))))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("has reached its limit of " + LIMIT + " connections");
            assertThat(balsa("status").output()).contains("degraded", "out-of-connections: n1");
            assertThat(balsa("member list").output()).contains("n3", "degraded");
            assertThat(List.of(
                            "elections",
                            "leader transfer n3",
                            "backup " + directory.resolve("backup"),
                            "history on",
                            "history status",
                            "role set reader --grant=read:app/",
                            "user set ann --role=reader",
                            "user list",
                            "token new ann",
                            "member remove n1"))
                    .allSatisfy(command -> {
                        LocalNode.Run run = balsa(command);
                        assertThat(run.exit()).as(command + ": " + run.output()).isZero();
                    });
        }
    }
}
