package io.balsa.cli.files.push;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.files.FilesServer.Run;
import io.balsa.cli.files.SharedServer;
import io.balsa.client.CallOption;
import io.balsa.client.ListQuery;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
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

        assertThat(push("--yes", "--values").exits(0).out().lines())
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
    void skipsTheFilesOfGit() throws IOException {
        write("sub/a", "1");
        write(".git/config", "secret");
        write("sub/.git", "gitdir: elsewhere");
        push("--yes", "--include-ignored").exits(0);
        assertThat(stored()).containsExactly("p/sub/a=1");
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
        server.confirmAfter(() -> server.put(key, "other"), "push", directory, "--prune")
                .exits(3)
                .prints("changed '" + key + "'")
                .prints("nothing was pushed");
        assertThat(stored()).contains(key + "=other").noneMatch(entry -> entry.endsWith("=new"));
    }

    @Test
    void onlyPruneDeletesAndSparesLeasedKeysAndNeighbors() throws IOException {
        server.put("p", "1", "p2/a", "1", "p/old", "1");
        server.client.put("p/leased", "1", CallOption.ttl(Duration.ofHours(1)));
        write(".git/HEAD", "");
        assertRejected("contains no files");
        Files.delete(directory.resolve(".git/HEAD"));
        Files.delete(directory.resolve(".git"));
        write("a", "1");
        assertThat(push("--yes").exits(0).out()).contains("skip p/old");
        assertThat(stored()).contains("p/old=1");
        push("--yes", "--prune").exits(0);
        assertThat(stored()).containsExactly("p=1", "p/a=1", "p/leased=1", "p2/a=1");
    }

    @Test
    void valuesAreHiddenWithoutATerminal() throws IOException {
        server.put("p/a", "secret1", "p/extra", "secret2");
        write("a", "secret3");
        assertThat(push("--dry-run", "--prune").exits(0).out())
                .contains("update p/a", "delete p/extra")
                .doesNotContain("secret");
        assertThat(server.start(InputStream.nullInputStream(), true, "push", directory, "--dry-run")
                        .exits(0)
                        .out())
                .contains("- secret1", "+ secret3");
        assertThat(push("--yes", "-o", "json").exits(0).out())
                .contains("{\"type\":\"summary\",\"changes\":1,\"skipped\":1,\"transactions\":1,\"applied\":true")
                .doesNotContain("secret");
    }

    @Test
    @Tag("extended")
    void changeThatFitsUsesOneTransaction() throws IOException {
        long before = server.put("p/old", "1");
        for (int i = 0; i < 127; i++) {
            write(String.valueOf(i), "\0".repeat(8 << 10));
        }
        push("--yes", "--keys-only", "--prune").exits(0).prints("pushed 128 changes to p/ at revision " + (before + 1));
    }

    @Test
    void refusalPrecedesTheDiffAndNamesTheLimit() throws IOException {
        write("a", "1");
        write("z", "x".repeat((1 << 20) + 1));
        assertThat(push("--yes").exits(4).prints("the limit is 1 MiB").out()).isEmpty();
        write("z", "1");
        server.put("p/z/conflict", "1");
        assertThat(push("--yes").exits(4).prints("cannot be a file").out()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"put p/new", "put p/same", "del p/same"})
    void pruneFailsAfterAnyConcurrentChange(String change) throws IOException {
        server.put("p/same", "1");
        write("same", "1");
        write("created", "new");
        String key = change.substring(4);
        Runnable other = change.startsWith("put") ? () -> server.put(key, "2") : () -> server.client.delete(key);
        server.confirmAfter(other, "push", directory, "--prune")
                .exits(3)
                .prints("changed '" + key + "' after the changes were listed; nothing was pushed");
        assertThat(server.client.get("p/created")).isEmpty();
    }

    @Test
    void pruneToleratesChangesToLeasedAndExcludedKeys() throws IOException {
        CallOption lease = CallOption.ttl(Duration.ofHours(1));
        server.client.put("p/status/old", "1", lease);
        write("a", "1");
        Runnable others = () -> {
            server.client.delete("p/status/old");
            server.client.put("p/status/new", "2", lease);
            server.put("p/local", "2");
        };
        server.confirmAfter(others, "push", directory, "--prune", "--exclude", "local")
                .exits(0);
        assertThat(stored()).containsExactly("p/a=1", "p/local=2", "p/status/new=2");

        write("b", "1");
        server.confirmAfter(() -> server.client.put("p/b", "2", lease), "push", directory, "--prune")
                .exits(3)
                .prints("changed 'p/b'");
    }

    @Test
    void excludedFilesAreNeitherWrittenNorPrunedNorPrinted() throws IOException {
        server.put("p/local/a", "secret", "p/b.md", "secret", "p/old", "1");
        write("a", "1");
        write("b.md", "2");
        Files.createSymbolicLink(directory.resolve("broken.md"), Path.of("missing"));
        Files.createSymbolicLink(directory.resolve(".#a"), Path.of("user@host.1"));
        Run run = push("--yes", "--prune", "--exclude", "*.md", "--exclude", "/local/", "-o", "json");
        assertThat(run.exits(0).out()).contains("\"reason\":\"excluded\"").doesNotContain("secret");
        assertThat(stored()).containsExactly("p/a=1", "p/b.md=secret", "p/local/a=secret");
    }

    @Test
    void configMapVolumeIsStoredOnce() throws IOException {
        write("..plain/a", "1");
        write("volume/..2026_01/a", "old");
        write("volume/..2026_02/a", "new");
        Files.createSymbolicLink(directory.resolve("volume/..data"), Path.of("..2026_02"));
        Files.createSymbolicLink(directory.resolve("volume/a"), Path.of("..data/a"));
        push("--yes").exits(0);
        assertThat(stored()).containsExactly("p/..plain/a=1", "p/volume/a=new");
    }

    @Test
    void folderKeysStayUnlessPruned() throws IOException {
        server.put("p/", "", "p/sub/", "");
        write("sub/a", "1");
        push("--yes").exits(0);
        assertThat(stored()).containsExactly("p/=", "p/sub/=", "p/sub/a=1");
        push("--yes", "--prune").exits(0);
        assertThat(stored()).containsExactly("p/sub/a=1");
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
        push("--yes", "--include-ignored").exits(0);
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
