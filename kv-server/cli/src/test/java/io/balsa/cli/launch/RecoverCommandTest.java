package io.balsa.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.storage.state.TamperedState;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Recovery of directories with unreadable files, a log on another disk, or another server's ID. */
final class RecoverCommandTest {
    @TempDir
    private Path directory;

    private LocalNode node;

    @BeforeEach
    void createNode() throws IOException {
        node = new LocalNode(directory, "n2");
        Files.createDirectory(node.data);
    }

    @AfterEach
    void stop() {
        node.kill();
    }

    @ParameterizedTest
    @ValueSource(strings = {"log/tail", "log/data.mdb", "state/data.mdb"})
    @Tag("extended")
    void unreadableFileIsListedAsDamageAndTheOthersAreRecovered(String file) throws Exception {
        writeKey();
        makeUnreadable(node.data.resolve(file));

        assertThat(recover(0)).containsPattern("damage: .*" + file + " cannot be read");
        recover(0, "--yes");
        assertServesKey();

        assertThat(recover(0)).containsPattern("damage: .*set-aside-.*" + file + " cannot be read");
    }

    @Test
    void serverWithAnUnreadableFileHaltsAndAdvisesRecovery() throws Exception {
        writeKey();
        makeUnreadable(node.data.resolve("log/tail"));

        assertThatThrownBy(node::start).hasMessageContainingAll("log/tail cannot be read", "balsa recover");
    }

    /** A link to itself causes an I/O error, even for root. */
    private static void makeUnreadable(Path file) throws IOException {
        Files.delete(file);
        Files.createSymbolicLink(file, file.getFileName());
    }

    @Test
    void logBehindARelativeLinkIsRecovered() throws Exception {
        Files.createDirectory(directory.resolve("fast"));
        Files.createSymbolicLink(node.data.resolve("log"), Path.of("../fast"));
        writeKey();
        Files.delete(node.data.resolve("state/data.mdb"));

        recover(0, "--yes");
        assertServesKey();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void mountedLogIsRejectedBeforeAnythingChanges() throws Exception {
        try (SmallDisk log = SmallDisk.mount(node.data.resolve("log"), 128)) {
            writeKey();
            String identity = Files.readString(node.data.resolve("identity"));
            Path state = node.data.resolve("state/data.mdb");
            Path moved = Files.move(state, directory.resolve("moved"));

            String reason = log.path().toRealPath() + " is a mount point";
            assertThat(recover(4)).contains("the newest copy", reason);
            assertThat(recover(4, "--yes")).contains(reason);
            try (DataDirectory data = DataDirectory.openExisting(node.data)) {
                assertThatThrownBy(() -> data.quarantineForRecovery("damage.", Instant.now()))
                        .hasMessageContaining(reason);
            }

            assertThat(node.data.resolve("identity")).hasContent(identity);
            Files.move(moved, state);
            assertServesKey();
        }
    }

    @Test
    void divergedStateIsRebuiltFromItsLog() throws Exception {
        writeKey();
        TamperedState.flipABitOf("key", node.data);
        try (DataDirectory data = DataDirectory.openExisting(node.data)) {
            data.quarantineForRecovery("this server's state has diverged from the majority of voters.", Instant.now());
        }

        assertThat(recover(0, "--yes")).containsPattern("damage: .*set-aside-.* differed from the majority's");
        assertServesKey();
    }

    @Test
    void idReplacesOnlyALostIdentity() throws Exception {
        writeKey();
        assertThat(recover(4, "--id=n1", "--yes")).contains("belongs to node n2, not to n1");
        assertThat(recover(0, "--id=n2")).startsWith("n2 of cluster");

        Files.delete(node.data.resolve("identity"));
        assertThat(recover(0, "--id=n1", "--yes")).contains("--id n1");
    }

    private void writeKey() throws Exception {
        try (BalsaClient client = start()) {
            client.put("key", "kept");
        }
        node.stop();
    }

    private void assertServesKey() throws Exception {
        try (BalsaClient client = start()) {
            assertThat(client.get("key").orElseThrow().valueText()).isEqualTo("kept");
        }
        node.stop();
    }

    private BalsaClient start() throws Exception {
        node.start(LocalNode.SOLE_VOTER);
        node.awaitReady();
        return node.client().build();
    }

    private String recover(int exit, String... options) {
        String[] arguments = Stream.concat(
                        Stream.of("--data-dir=" + node.data, "--raft=" + node.raft), Stream.of(options))
                .toArray(String[]::new);
        LocalNode.Run run = LocalNode.run(new CommandLine(new RecoverCommand()), arguments);
        assertThat(run.exit()).as(run.output()).isEqualTo(exit);
        return run.output();
    }
}
