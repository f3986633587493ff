package io.balsa.identity;

import static io.balsa.identity.Servers.awaitStatus;
import static io.balsa.identity.Servers.eventually;
import static io.balsa.identity.Servers.grow;
import static io.balsa.identity.Servers.recover;
import static io.balsa.identity.Servers.restore;
import static io.balsa.identity.Servers.send;
import static io.balsa.identity.Servers.start;
import static io.balsa.identity.Servers.succeed;
import static io.balsa.identity.Servers.upgrade;
import static io.balsa.identity.Servers.uuid;
import static io.balsa.identity.Servers.value;
import static io.balsa.identity.Servers.wipe;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cli.Balsa;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Consistency;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a cluster's UUID changes, and which servers another cluster can stop. */
@Timeout(600)
final class ClusterUuidTest {
    private static final String REJECTED = "rejected a connection";

    @TempDir
    Path directory;

    @RegisterExtension
    private final Servers servers = new Servers();

    private LocalNode n1;
    private LocalNode n2;
    private LocalNode n3;

    @BeforeEach
    void createServers() throws IOException {
        n1 = servers.create(directory, "n1");
        n2 = servers.create(directory, "n2");
        n3 = servers.create(directory, "n3");
    }

    private void foundPair() throws Exception {
        start(n1, LocalNode.peers(n1, n2));
        start(n2, LocalNode.peers(n1, n2));
        assertThat(uuid(n1)).isEqualTo(uuid(n2));
    }

    @Test
    void standaloneServerGetsOtherVotersOnlyWithJoin() throws Exception {
        start(n1);
        start(n2, "--join");
        n1.awaitReady();
        String member = "{\"id\":\"n2\",\"raftAddress\":\"" + n2.raft + "\"}";

        assertThat(send(n1, "POST /v1/cluster/members", member).responseBody())
                .contains("quorum_at_risk", "n2=" + n2.raft + " --learner", "restart n1 with --join");
        n1.balsa("member", "add", "n2=" + n2.raft, "--learner");
        n2.awaitReady();
        assertThat(send(n2, "POST /v1/cluster/members/n2/promote?forward", "").responseBody())
                .contains("quorum_at_risk", "Restart n1 with --join");

        n1.stop();
        assertThatThrownBy(() -> start(n1)).hasMessageContaining("would form a second cluster");
        assertThat(n1.check("--join").output()).doesNotContain("cannot join");
        start(n1, "--join");
        n1.balsa("member", "promote", "n2");
        n1.awaitVoters(2);
    }

    @Test
    void grownServerThatListsOnlyItselfRestarts() throws Exception {
        start(n1, LocalNode.peers(n1));
        start(n2, "--join");
        n1.balsa("member", "add", "n2=" + n2.raft);
        n1.awaitVoters(2);
        n1.stop();

        assertThat(n1.start(LocalNode.peers(n1))).contains("Replace --peers with --join");

        n1.awaitReady();
        n1.balsa("put", "k", "v");
    }

    @Test
    void accidentalClusterStopsAndSaysWhatToDo() throws Exception {
        foundPair();
        wipe(n1);

        assertThat(n1.startUntilLogged("lists it as a member")).contains("with --join", "--peers n1=" + n1.raft);

        assertThat(uuid(n1)).isNotEqualTo(uuid(n2));
        assertThat(send(n1, "PUT /v1/kv/k", "v").responseBody()).contains("not_applied", "formed its own cluster");
        assertThat(send(n1, "GET /v1/kv/k?consistency=stale", "").status()).isEqualTo(503);
        for (String endpoints : List.of(n1.url, n1.url + "," + n2.url)) {
            String[] status = {"status", "--timeout=1m", "--endpoints=" + endpoints};
            assertThat(LocalNode.run(Balsa.commandLine(Map.of(), status), status)
                            .output())
                    .contains("second-cluster", uuid(n1) + ": n1")
                    .doesNotContain("two-clusters");
        }
    }

    @Test
    @Tag("slow")
    void upgradedClusterGetsAUuidThatOutlastsItsServers() throws Exception {
        upgrade(n1);
        start(n1);
        String uuid = uuid(n1);
        grow(n1, n2);
        awaitStatus(n2, "DELETE /v1/cluster/members/n1", "", 404); // The first attempt removes it.
        n1.kill();
        n2.kill();
        start(n2);
        grow(n2, n3);

        assertThat(List.of(uuid(n2), uuid(n3))).containsOnly(uuid);
    }

    @Test
    @Tag("slow")
    void restoreAndRecoveryEachCreateAUuid() throws Exception {
        start(n1);
        String first = uuid(n1);
        restore(n1);
        start(n1);
        String restored = uuid(n1);
        recover(n1);
        start(n1);

        assertThat(List.of(first, restored, uuid(n1))).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(strings = {"recovered", "restored", "explicit", "grown", "upgraded"})
    void formerPeerStopsNoOtherServer(String origin) throws Exception {
        foundPair();
        succeed(n1, "PUT /v1/kv/k", "old");
        n2.kill();
        if (!origin.equals("recovered")) {
            wipe(n1);
        }
        switch (origin) {
            case "recovered" -> recover(n1);
            case "restored" -> {
                start(n1);
                restore(n1);
            }
            case "explicit" -> start(n1, LocalNode.peers(n1));
            case "grown" -> {
                start(n1);
                grow(n1, n3);
                awaitStatus(n1, "DELETE /v1/cluster/members/n3", "", 404); // The first attempt removes it.
                n1.awaitVoters(1);
            }
            default -> upgrade(n1);
        }
        n1.stop();
        start(n2, "--join");

        n1.startUntilLogged(REJECTED);

        succeed(n1, "PUT /v1/kv/k", "new");
        assertThat(uuid(n1)).isNotEqualTo(uuid(n2));
    }

    @Test
    @Tag("slow")
    void founderWithAnOutdatedUuidCatchesUp() throws Exception {
        for (LocalNode node : List.of(n1, n2, n3)) {
            start(node, LocalNode.peers(n1, n2, n3));
        }
        String uuid = uuid(n3);
        n1.awaitReady();
        n2.awaitReady();
        n3.stop();
        awaitStatus(n1, "POST /v1/locks/first", "{\"ttl\":\"1h\"}", 409); // Puts a membership into the log.
        // With another ID for n1's directory, n3 derives another UUID.
        Path identity = n3.data.resolve("identity");
        String directoryOfN1 = succeed(n1, "GET /v1/status", "").field("dataDirectoryId");
        Files.writeString(identity, Files.readString(identity).replace(directoryOfN1, "0".repeat(32)));

        start(n3, "--join");

        eventually(() -> assertThat(uuid(n3)).isEqualTo(uuid));
        n3.awaitReady();
    }

    @Test
    @Tag("slow")
    void foundersThatMetDifferentDirectoriesAgreeOnOneUuid() throws Exception {
        String peers = LocalNode.peers(n1, n2, n3);
        start(n2, peers);
        n3.startUntilLogged("n2 discovered n3", peers);
        wipe(n3);
        start(n1, peers);
        String outdated = uuid(n2);
        n2.kill();
        n2.start(peers, "--election-ms=300000-400000"); // As the leader, n2 would repair the membership anyway.

        start(n3, peers);

        String uuid = uuid(n1);
        assertThat(uuid).isNotEqualTo(outdated);
        eventually(() -> assertThat(List.of(uuid(n2), uuid(n3))).containsOnly(uuid));
        n3.awaitReady();
    }

    @Test
    @Tag("slow")
    void newClientLeavesALeftoverOfARecoveredCluster() throws Exception {
        foundPair();
        succeed(n1, "PUT /v1/kv/k", "old");
        n2.kill();
        recover(n1);
        start(n2, "--join");
        try (BalsaClient client = n1.client().endpoints(n1.url, n2.url).build()) {
            client.get("k", CallOption.consistency(Consistency.STALE));
            start(n1);

            client.put("k", "new");
        }
        assertThat(value(n1, "k")).isEqualTo("new");
    }
}
