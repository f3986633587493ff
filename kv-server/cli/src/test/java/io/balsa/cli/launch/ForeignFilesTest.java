package io.balsa.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.node.StorageException;
import io.balsa.raft.NodeId;
import io.balsa.server.Host;
import io.balsa.server.ServerRunner;
import io.balsa.storage.Store;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.datadir.IncompleteMarker;
import io.balsa.testkit.LocalNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** A server and {@code recover} use neither another cluster's files nor a diverged state. */
class ForeignFilesTest {
    @TempDir
    private Path directory;

    /** Runs a cluster of one server, which stores its name and compacts its membership entries, and stops it. */
    private LocalNode stoppedCluster(String name) throws Exception {
        LocalNode node = new LocalNode(Files.createDirectory(directory.resolve(name)), "n1");
        try (LocalNode running = node) {
            running.start(LocalNode.SOLE_VOTER);
            running.balsa("put", "name", name);
            await().until(() -> !DataDirectory.committedClusterUuid(node.data).isEmpty());
        }
        assertThat(LocalNode.run(new CommandLine(new ShrinkCommand()), "--data-dir=" + node.data)
                        .exit())
                .isZero();
        return node;
    }

    private static void assertCannotStart(LocalNode node, String... messageParts) {
        ServerRunner runner = new ServerRunner(
                node.config(), Host.embedded(Runtime.getRuntime().maxMemory()));
        try {
            assertThatThrownBy(runner::start)
                    .isInstanceOf(StorageException.class)
                    .hasMessageContainingAll(messageParts);
        } finally {
            runner.stop();
        }
    }

    private static LocalNode.Run recover(LocalNode node) {
        return LocalNode.run(
                new CommandLine(new RecoverCommand()), "--data-dir=" + node.data, "--raft=" + node.raft, "--yes");
    }

    private static void assertServes(LocalNode node, String name) throws Exception {
        try (LocalNode running = node) {
            running.start(LocalNode.SOLE_VOTER);
            try (var client = running.client().build()) {
                assertThat(client.get("name").orElseThrow().valueText()).isEqualTo(name);
            }
        }
    }

    private void swap(LocalNode one, LocalNode other, String parts) throws Exception {
        for (String part : parts.split(" ", -1)) {
            Path moved = Files.move(one.data.resolve(part), directory.resolve(part));
            Files.move(other.data.resolve(part), one.data.resolve(part));
            Files.move(moved, other.data.resolve(part));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "state", "log state"})
    void serverRejectsAnotherClustersFilesAndStartsWithItsOwnAgain(String parts) throws Exception {
        LocalNode production = stoppedCluster("production");
        LocalNode staging = stoppedCluster("staging");
        swap(production, staging, parts);

        assertCannotStart(production, "belongs to another cluster", "put them back");
        swap(production, staging, parts);
        assertServes(production, "production");
    }

    @Test
    void recoverTreatsAnotherClustersFilesAsLost() throws Exception {
        LocalNode production = stoppedCluster("production");
        LocalNode staging = stoppedCluster("staging");
        swap(production, staging, "log state");
        assertThat(recover(production).output()).contains("belongs to another cluster", "has no usable data");

        swap(production, staging, "state");
        assertThat(recover(production).output()).contains("log belongs to another cluster");
        assertServes(production, "production");
    }

    @Test
    void recoveryCanBeRepeatedIfItWasInterruptedBeforeChangingTheIdentity() throws Exception {
        LocalNode node = stoppedCluster("production");
        Path identity = Files.copy(node.data.resolve("identity"), directory.resolve("identity"));
        assertThat(recover(node).exit()).isZero();
        Files.move(identity, node.data.resolve("identity"), StandardCopyOption.REPLACE_EXISTING);
        IncompleteMarker.RECOVER.set(node.data);

        assertThat(recover(node).exit()).isZero();
        assertServes(node, "production");
    }

    @Test
    void haltForDivergenceIsRecorded() throws Exception {
        LocalNode node = stoppedCluster("production");
        String reason = "this server's state has diverged from the majority of voters.";
        assertThatThrownBy(() -> Store.quarantine(node.data, null, new NodeId(1), reason, Instant.EPOCH))
                .hasMessageContaining("was not quarantined");

        assertCannotStart(node, "differed from the majority's", "reason.txt");
        assertThat(recover(node).output()).contains("differed from the majority's", "has no usable data");

        try (DataDirectory opened = DataDirectory.openExisting(node.data)) {
            Path quarantined = opened.quarantineForRecovery("a test.", Instant.EPOCH);
            assertThat(quarantined.resolve("reason.txt")).content().contains(reason);
            assertThat(node.data.resolve("reason.txt")).doesNotExist();
        }
    }
}
