package io.balsa.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.Main;
import io.balsa.testkit.Directories;
import io.balsa.testkit.LocalNode;
import io.balsa.testkit.ServerProcess;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the instructions that the server and the recovery commands print. */
@Tag("slow")
final class RecoveryAdviceTest {
    @TempDir
    private Path directory;

    private static LocalNode.Run balsa(String... arguments) {
        return LocalNode.run(Main.commandLine(), arguments);
    }

    @ParameterizedTest
    @ValueSource(strings = {"log", "state"})
    void deadLinkIsNamedAndCanBeDeleted(String part) throws Exception {
        try (LocalNode node = new LocalNode(directory, "n1")) {
            Path disk = Files.createDirectory(directory.resolve("disk"));
            Path link =
                    Files.createSymbolicLink(Files.createDirectory(node.data).resolve(part), disk);
            node.start(LocalNode.SOLE_VOTER);
            node.balsa("put", "k", "kept");
            node.stop();
            Directories.delete(disk);

            String[] recover = {"recover", "--data-dir=" + node.data, "--raft=" + node.raft, "--yes"};
            for (LocalNode.Run run : List.of(node.check(), node.doctor(), balsa(recover))) {
                assertThat(run.exit()).isNotZero();
                assertThat(run.output())
                        .contains(part + " is a symbolic link", "Mount its disk")
                        .doesNotContain("Exception", "ReadWritePaths");
            }
            Files.delete(link);
            assertThat(balsa(recover).output()).contains(" --join --cluster-id ");
            assertThat(node.start(LocalNode.SOLE_VOTER, "--join")).doesNotContain("empty data directory");
            assertThat(node.balsa("get", "k", "--output=json")).contains("kept");
        }
    }

    @Test
    void restoreCountsKeysAndPrintsACommandWithJoin() throws Exception {
        String backup = directory.resolve("backup").toString();
        try (LocalNode node = new LocalNode(directory, "n1")) {
            node.start(LocalNode.SOLE_VOTER);
            node.balsa("put", "k", "old");
            node.balsa("put", "deleted", "v");
            node.balsa("backup", backup + "-earlier"); // Its checkpoint leaves obsolete changes in the next backup.
            node.balsa("put", "k", "kept");
            node.balsa("del", "deleted");
            node.balsa("backup", backup);
            node.stop();
            Directories.delete(node.data);

            assertThat(balsa("restore", backup, "--check").output()).contains("It has 1 key at revision 4.");
            assertThat(balsa("restore", backup, "--data-dir=" + node.data, "--raft=" + node.raft)
                            .output())
                    .contains(" --join --cluster-id ");
            assertThat(node.start(LocalNode.SOLE_VOTER, "--join")).doesNotContain("empty data directory");
            assertThat(node.balsa("get", "k", "--output=json")).contains("kept");
        }
    }

    @Test
    void unloadableLibraryIsExplainedWithoutAStackTrace() throws Exception {
        try (LocalNode node = new LocalNode(directory, "n1")) {
            List<String> command = new ArrayList<>(ServerProcess.java());
            command.add(1, "-Dlmdbjava.native.lib=" + node.file);
            command.addAll(List.of("server", "--config=" + node.file));
            Process server =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            try {
                assertThat(server.waitFor()).isEqualTo(4);
                assertThat(new String(server.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                        .contains("mounted noexec")
                        .doesNotContain("\tat ");
            } finally {
                server.destroyForcibly();
            }
        }
    }
}
