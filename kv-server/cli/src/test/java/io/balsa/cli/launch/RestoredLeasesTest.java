package io.balsa.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.Main;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.KeyValue;
import io.balsa.client.ListQuery;
import io.balsa.client.PreconditionFailedException;
import io.balsa.kv.CommandVersions;
import io.balsa.process.Ports;
import io.balsa.testkit.Directories;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.LocalNode;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code restore} and {@code recover} announce and do to leases and revisions. */
final class RestoredLeasesTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    private Path directory;

    private LocalNode node;
    private String backup;

    @BeforeEach
    void start() throws Exception {
        node = new LocalNode(directory, "n1");
        backup = directory.resolve("backup").toString();
        node.start(LocalNode.SOLE_VOTER);
    }

    @AfterEach
    void stop() {
        node.kill();
    }

    @ParameterizedTest
    @ValueSource(strings = {"restore", "recover"})
    void keysWithTheirOwnTtlAreKeptAndTheOthersAreCountedBeforehand(String command) throws Exception {
        long claim;
        try (BalsaClient client = node.client().build()) {
            client.put("permanent", "");
            claim = client.put("claim", "host-a", CallOption.ttl(HOUR)).modRevision();
            CallOption lease = CallOption.lease(client.lease(HOUR));
            client.put("member/1", "", lease);
            client.put("member/2", "", lease);
            assertThat(client.lock("job").ttl(HOUR).tryAcquire()).isPresent();
            assertThat(client.semaphore("pool", 1).ttl(HOUR).acquire(HOUR)).isNotNull();
            loseCluster(command);
        }

        String preview = command.equals("restore") ? run(0, "restore", backup, "--check") : convert(command, 0);
        assertThat(preview).contains("with them 3 keys.");
        assertThat(convertNow(command, 0)).contains("with them 3 keys.");

        node.start(LocalNode.SOLE_VOTER, "--join");
        try (BalsaClient client = node.client().build()) {
            assertThat(client.list(ListQuery.all()).map(entry -> entry.key().toString()))
                    .containsExactly("claim", "permanent");
            assertThat(client.locks("")).isEmpty();
            KeyValue kept = client.get("claim").orElseThrow();
            assertThat(kept.valueText()).isEqualTo("host-a");
            assertThat(kept.lease()).isGreaterThan(claim).isEqualTo(kept.modRevision());
            assertThatThrownBy(() -> client.compareAndSet("claim", "host-a", claim, CallOption.ttl(HOUR)))
                    .isInstanceOf(PreconditionFailedException.class);
            assertThat(client.put("next", "").modRevision()).isGreaterThan(kept.lease());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"restore", "recover"})
    void historyAloneNeedsNoChoiceOfRevisions(String command) throws Exception {
        node.balsa("history", "on");
        node.balsa("put", "after", "the new command version");
        loseCluster(command);

        assertThat(convertNow(command, 0)).containsPattern("continue above \\d{16}\\.");
    }

    private void serveAnEtcdClient() throws Exception {
        int port = Ports.free();
        node.stop();
        node.start(LocalNode.SOLE_VOTER, "--etcd-port=" + port);
        await().until(() -> node.raftThread().status().membership().commandVersion() >= CommandVersions.ETCD_CLIENTS);
        node.balsa("put", "after", "the new command version");
        assertThat(new KvHttp()
                        .post(URI.create("http://127.0.0.1:" + port), "/v3/kv/put", "{\"key\":\"YQ==\"}")
                        .body())
                .contains("revision");
    }

    @ParameterizedTest
    @ValueSource(strings = {"restore", "recover"})
    void clusterThatHasServedEtcdClientsNeedsAChoiceOfRevisions(String command) throws Exception {
        serveAnEtcdClient();
        loseCluster(command);

        assertThat(convertNow(command, 2)).contains("--short-revisions", "--long-revisions");
        assertThat(convertNow(command, 2, "--short-revisions", "--long-revisions"))
                .contains("cannot be combined");
        assertThat(convertNow(command, 0, "--long-revisions")).containsPattern("continue above \\d{16}\\.");
        assertThat(convertNow("recover", 0)).as("revisions are long already").contains("continue above");
    }

    @Test
    void serverStillStartsAfterARecoveryWithoutThatChoice() throws Exception {
        serveAnEtcdClient();
        loseCluster("recover");

        assertThat(convertNow("recover", 2)).contains("--long-revisions");
        node.start(LocalNode.SOLE_VOTER);
        try (BalsaClient client = node.client().build()) {
            assertThat(client.history().status().enabled()).isTrue();
        }
    }

    /** Crashes the server, so that its last writes are only in its log. */
    private void loseCluster(String command) throws Exception {
        if (command.equals("restore")) {
            node.balsa("backup", backup);
        }
        node.kill();
        if (command.equals("restore")) {
            Directories.delete(node.data);
        }
    }

    private String convertNow(String command, int exit, String... options) {
        List<String> all = new ArrayList<>(List.of(options));
        all.add(command.equals("restore") ? backup : "--yes");
        return convert(command, exit, all.toArray(String[]::new));
    }

    private String convert(String command, int exit, String... options) {
        List<String> all = new ArrayList<>(List.of(command, "--data-dir=" + node.data, "--raft=" + node.raft));
        all.addAll(List.of(options));
        return run(exit, all.toArray(String[]::new));
    }

    private static String run(int exit, String... arguments) {
        LocalNode.Run run = LocalNode.run(Main.commandLine(), arguments);
        assertThat(run.exit()).as(run.output()).isEqualTo(exit);
        return run.output();
    }
}
