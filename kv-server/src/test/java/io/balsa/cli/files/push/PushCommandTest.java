package io.balsa.cli.files.push;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.files.FilesServer.Run;
import io.balsa.cli.files.SharedServer;
import io.balsa.client.CallOption;
import io.balsa.client.ListQuery;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code balsa push} against a real server. */
final class PushCommandTest extends SharedServer {
    private Run push(String... options) {
        return server.start("push", directory, options);
    }

    private static List<String> stored() {
        return server.client
                .list(ListQuery.all())
                .map(key -> key.key() + "=" + key.valueText())
                .toList();
    }

    private static long revisionOf(String key) {
        return server.client.get(key).orElseThrow().modRevision();
    }

    private void assertRejected(String message) {
        List<String> before = stored();
        assertThat(push("--yes", "--prune", "--keys-only").exits(4).err()).contains(message, "nothing was pushed");
        assertThat(stored()).isEqualTo(before);
    }

    @Test
    void writesOnlyChangedFilesInOneRevisionAndRevertsAManualChange() throws IOException {
        long before = server.put("p/host", "manual", "p/same", "1");
        write("host", "db2");
        write("same", "1");
        write("sub/port", "6432");
        write(".git/config", "secret");
        write("sub/.git", "gitdir: elsewhere");

        assertThat(push("--yes").exits(0).out().lines())
                .containsExactly(
                        "update p/host",
                        "  - manual",
                        "  + db2",
                        "create p/sub/port",
                        "  + 6432",
                        "pushed 2 changes to p/ at revision " + (before + 1));
        assertThat(stored()).containsExactly("p/host=db2", "p/same=1", "p/sub/port=6432");
        assertThat(revisionOf("p/same")).isEqualTo(before);
        assertThat(revisionOf("p/host")).isEqualTo(revisionOf("p/sub/port"));
        assertThat(push("--yes", "--prefix", "p/").exits(0).out()).isEqualTo("nothing to push\n");
    }

    @Test
    void writesNothingWithoutConfirmation() throws IOException {
        write("a", "1");
        assertThat(push().exits(2).err()).contains("--yes");
        assertThat(push("--dry-run").exits(0).out()).endsWith("would push 1 change to p/\n");
        server.start(new ByteArrayInputStream("n\n".getBytes(UTF_8)), true, "push", directory)
                .exits(4);
        push("--yes", "--prefix", "").exits(2);
        assertThat(stored()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"p/created", "p/updated", "p/deleted"})
    void concurrentChangeFailsThePush(String key) throws IOException {
        server.put("p/updated", "old", "p/deleted", "old");
        write("created", "new");
        write("updated", "new");
        try (PipedOutputStream keyboard = new PipedOutputStream()) {
            Run run = server.start(new PipedInputStream(keyboard), true, "push", directory, "--prune")
                    .prints("[y/N]");
            server.put(key, "other");
            List<String> before = stored();
            keyboard.write("y\n".getBytes(UTF_8));
            keyboard.flush();
            assertThat(run.exits(3).err()).contains("changed '" + key + "'", "nothing was pushed");
            assertThat(stored()).isEqualTo(before);
        }
    }

    @Test
    void onlyPruneDeletesAndSparesLeasedKeysAndNeighbors() throws IOException {
        server.put("p", "1", "p2/a", "1", "p/old", "1");
        server.client.put("p/leased", "1", CallOption.ttl(Duration.ofHours(1)));
        write(".git/HEAD", "");
        assertRejected("contains no files");
        write("a", "1");
        assertThat(push("--yes").exits(0).out()).contains("skip p/old");
        assertThat(stored()).contains("p/old=1");
        push("--yes", "--prune").exits(0);
        assertThat(stored()).containsExactly("p=1", "p/a=1", "p/leased=1", "p2/a=1");
    }

    @Test
    void keysOnlyHidesValuesInBothFormats() throws IOException {
        server.put("p/a", "secret1", "p/extra", "secret2");
        write("a", "secret3");
        assertThat(push("--dry-run", "--keys-only").exits(0).out())
                .contains("update p/a")
                .doesNotContain("secret");
        assertThat(push("--yes", "--keys-only", "-o", "json").exits(0).out())
                .contains("{\"type\":\"summary\",\"changes\":1,\"skipped\":1,\"transactions\":1,\"applied\":true")
                .doesNotContain("secret");
    }

    @Test
    @Tag("extended")
    void changeMustFitIntoOneTransaction() throws IOException {
        write("0", "x".repeat((1 << 20) + 1));
        assertRejected("the limit is 1 MiB");
        write("0", "x".repeat(1 << 20));
        write("1", "x");
        assertRejected("1 MiB of new values");
        for (int i = 0; i <= 128; i++) {
            write(String.valueOf(i), "\0".repeat(8 << 10));
        }
        assertRejected("128 changed files");
        Files.delete(directory.resolve("0"));
        push("--yes", "--keys-only").exits(0);
        assertThat(stored()).hasSize(128);
    }

    @Test
    void followsOnlyLinksThatStayInside(@TempDir Path outside) throws IOException {
        write("sub/a", "1");
        write(".git/config", "secret");
        Path link = directory.resolve("link");
        Map<Path, String> rejected = Map.of(
                outside,
                "leads outside",
                Files.createFile(outside.resolve("file")),
                "leads outside",
                Path.of(".git/config"),
                "leads into .git",
                Path.of("missing"),
                "broken link",
                Path.of("."),
                "a directory that contains it");
        for (Map.Entry<Path, String> target : rejected.entrySet()) {
            Files.createSymbolicLink(link, target.getKey());
            assertRejected(target.getValue());
            Files.delete(link);
        }
        Files.createSymbolicLink(link, Path.of("sub"));
        push("--yes").exits(0);
        assertThat(stored()).containsExactly("p/link/a=1", "p/sub/a=1");
    }

    @Test
    void rejectsAResultThatCouldNotBePulled() throws IOException {
        server.put("p/a", "1");
        write("a/b", "2");
        assertThat(push("--yes").exits(4).err()).contains("'p/a' cannot be a file");
        push("--yes", "--prune").exits(0);
        assertThat(stored()).containsExactly("p/a/b=2");
    }
}
