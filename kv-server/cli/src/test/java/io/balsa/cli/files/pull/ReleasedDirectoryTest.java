package io.balsa.cli.files.pull;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.files.FilesServer;
import io.balsa.testkit.compatibility.Releases;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes over a directory in the first format, whose pull was killed. It has a previous version, a current one whose
 * reload has failed, and a staged one.
 */
@DisabledOnOs(OS.WINDOWS)
final class ReleasedDirectoryTest {
    @TempDir
    Path work;

    /** Each line of the recording is a kind, a path, and the file's content or the link's target. */
    private static void unpack(Path recording, Path root) throws IOException {
        for (String line : Files.readAllLines(recording)) {
            String[] fields = (line + " ").split(" ", 3);
            Path path = root.resolve(fields[1]);
            String rest = fields[2].strip();
            Files.createDirectories(path.getParent());
            switch (fields[0]) {
                case "symlink" -> Files.createSymbolicLink(path, Path.of(rest));
                case "link" -> Files.createLink(path, root.resolve(rest));
                default -> Files.writeString(path, rest.replace("\\0", "\0"));
            }
        }
    }

    @Test
    void pendingReloadIsRepeatedAndTheStagedVersionIsDiscarded() throws Exception {
        Path root = work.resolve("pulled");
        unpack(Releases.folder("684cc5bc").resolve("pulled.txt"), root);
        Path reloaded = work.resolve("reloaded");
        String reload = "cat '" + root.resolve("a") + "' >>'" + reloaded + "'";
        try (FilesServer server = new FilesServer(work)) {
            server.put("p/a", "two", "p/conf/same", "same");
            server.start("pull", root, "--reload", reload).exits(0);
            assertThat(reloaded).hasContent("two");

            server.put("p/a", "four");
            server.start("pull", root, "--reload", reload).exits(0);
        }
        assertThat(reloaded).hasContent("twofour");
        assertThat(root.resolve("conf/same")).hasContent("same");
        assertThat(root.resolve("gone")).doesNotExist();
        assertThat(root.resolve("..balsa").toFile().listFiles(File::isDirectory))
                .hasSize(1);
    }
}
