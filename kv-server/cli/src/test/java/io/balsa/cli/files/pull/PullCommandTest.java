package io.balsa.cli.files.pull;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.files.FileNames;
import io.balsa.cli.files.FilesServer.Run;
import io.balsa.cli.files.SharedServer;
import io.balsa.cli.plan.Values;
import io.balsa.client.Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code balsa pull} on one host. */
final class PullCommandTest extends SharedServer {
    private Run pull(String... options) {
        return server.start("pull", directory, options);
    }

    private Path file(String name) {
        return directory.resolve(name);
    }

    @Test
    void filesArriveUnchangedAndPrivate(@TempDir Path source) throws IOException {
        Map<String, byte[]> contents = Map.of(
                "byte order", "\uFEFFa\r\nb\r\n".getBytes(UTF_8),
                "имя %2f+?#\n", new byte[] {0, -1, -2},
                ".empty", new byte[0]);
        for (String name : contents.keySet()) {
            Files.write(source.resolve(FileNames.toPath(name)), contents.get(name));
        }
        server.start("push", source, "--yes").exits(0);
        assertThat(pull("-o", "json").exits(0).out()).endsWith("\"files\":3,\"changed\":true}\n");
        contents.forEach((name, content) -> {
            assertThat(server.client.get("p/" + name)).isPresent();
            assertThat(directory.resolve(FileNames.toPath(name))).hasBinaryContent(content);
        });
        assertThat(Files.getPosixFilePermissions(file(".empty")))
                .isSubsetOf(PosixFilePermissions.fromString("rw-r-----"));
        assertThat(server.start("push", directory, "--yes").exits(0).out()).isEqualTo("nothing to push\n");
    }

    @Test
    void watchFollowsNewKeysAndTheLastDeleteButNoUnrelatedWrite() {
        Run run = pull("--watch", "--reload", "echo $BALSA_REVISION >>$BALSA_DIR/log")
                .prints("there are no keys");
        long created = server.put("p/a", "1");
        run.prints("(1 file)");
        server.put("p2/a", "unrelated");
        long rewritten = server.put("p/a", "1");
        server.client.delete("p/a");
        run.prints("(0 files)");
        assertThat(file("a")).doesNotExist();
        assertThat(file("log")).hasContent(created + "\n" + (rewritten + 1));
    }

    @Test
    void emptyPrefixAtTheStartKeepsTheFiles() {
        server.put("p/a", "1");
        pull().exits(0);
        pull("--prefix", "typo").exits(1);
        assertThat(file("a")).hasContent("1");
    }

    @Test
    void reloadSeesOneRevisionWhileChangesContinue() throws IOException {
        server.put("p/host", "0", "p/sub/port", "0");
        Run run = pull("--watch", "--reload", "cd $BALSA_DIR; echo $(cat host; sleep 0.02):$(cat sub/port) >>log");
        long revision = 0;
        while (run.out().lines().count() < 5) {
            revision = server.put("p/host", "" + revision, "p/sub/port", "" + revision);
        }
        run.prints("revision " + revision + " ");
        assertThat(Files.readAllLines(file("log"))).allMatch(line -> line.matches("(\\d+):\\1"));
        assertThat(file("..balsa").toFile().list())
                .as("one version and the lock")
                .hasSize(2);
    }

    @Test
    void failedCheckKeepsTheOldFiles() {
        server.put("p/a", "good");
        pull("--check", "grep -q good $BALSA_DIR/a").exits(0);
        server.put("p/a", "bad", "p/b", "new");
        pull("--check", "grep -q good $BALSA_DIR/a", "--reload", "touch $BALSA_DIR/log")
                .exits(3);
        assertThat(pull("--check", "sleep 600", "--check-timeout", "50ms")
                        .exits(3)
                        .err())
                .contains("killed after 50 ms");
        assertThat(file("a")).hasContent("good");
        assertThat(directory.toFile().list()).containsOnly("..balsa", "..data", "a");
        assertThat(file("..balsa").toFile().list()).containsOnly("1", "lock");
    }

    @Test
    void reloadIsRepeatedAtEachStartUntilItSucceeds() {
        server.put("p/a", "1");
        pull("--reload", "sleep 600", "--reload-timeout", "50ms").exits(7).prints("killed after 50 ms");
        pull().exits(0);
        pull("--reload", "false").exits(7);
        pull("--reload", "true").exits(0);
        assertThat(pull("--reload", "false").exits(0).out()).startsWith("up to date");
    }

    @Test
    @Tag("extended")
    void repairsEditedAndDeletedFiles() throws IOException {
        server.put("p/a", "1");
        pull().exits(0);
        Files.writeString(file("a"), "2");
        pull().exits(0);
        assertThat(file("a")).hasContent("1");
        for (String name : List.of("a", "..data/a", "..data")) {
            Files.delete(file(name));
            pull().exits(0);
            assertThat(file("a")).hasContent("1");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"new", "sub/new", "sub/local"})
    void foreignFileIsNeitherReplacedNorHidden(String name) throws IOException {
        write("unrelated", "mine");
        server.put("p/sub/a", "1");
        pull().exits(0);
        Files.writeString(file(name), "mine");
        server.put("p/sub/a", "2", "p/new", "2", "p/sub/new", "2");
        assertThat(pull().exits(4).err()).contains("did not create", name);
        assertThat(file(name)).hasContent("mine");
        assertThat(file("sub/a")).hasContent("1");
        Files.delete(file(name));
        pull().exits(0);
        assertThat(file("unrelated")).hasContent("mine");
    }

    @Test
    @Tag("extended")
    void foreignFileInAnOldVersionSurvives() throws IOException {
        server.put("p/a", "1");
        pull().exits(0);
        Path foreign = Files.writeString(file("..data/a.orig"), "mine").toRealPath();
        for (String value : List.of("2", "3")) {
            server.put("p/a", value);
            pull().exits(0);
        }
        assertThat(foreign.resolveSibling(".").toFile().list()).containsExactly("a.orig");
    }

    @Test
    void leavesAConfigMapVolumeAlone() throws IOException {
        write("..2027/a", "kubelet");
        Files.createSymbolicLink(file("..data"), Path.of("..2027"));
        Files.createSymbolicLink(file("a"), Path.of("..data/a"));
        server.put("p/a", "1");
        pull().exits(4);
        assertThat(file("a")).hasContent("kubelet");
    }

    @Test
    @Tag("extended")
    void rejectsKeysThatCannotBeFilesByName() {
        server.put("p/a", "1", "p/a.b", "1");
        for (String name :
                List.of("../x", "/x", "", "x/", "x/./y", "..data", "..balsa/lock", "a/b", "x\0", "x".repeat(256))) {
            server.put("p/" + name, "1");
            assertThat(pull().exits(4).err()).contains("'p/" + Values.escaped(name) + "'", "cannot be a file");
            server.client.delete("p/" + name);
        }
        server.client.put(Key.of(new byte[] {'p', '/', -1}), "1");
        assertThat(pull().exits(4).err()).contains("not valid UTF-8");
        assertThat(directory.toFile().list()).containsOnly("..balsa");
    }

    @Test
    void namesTheRevisionOfTheLastChangeEvenAfterADeletion() {
        long put = server.put("p/a", "1", "p/b", "1");
        server.put("p2/a", "unrelated");
        pull("--reload", "false").exits(7).prints("revision " + put + " failed").prints("--to " + (put - 1));
        server.client.delete("p/b");
        long deletion = server.put("p2/a", "unrelated") - 1;
        pull().exits(0).prints("switched to revision " + deletion + " ");
    }

    @Test
    void folderKeysAreNoFiles() {
        server.put("p/", "", "p/sub/", "");
        pull().exits(1);
        server.put("p/sub/a", "1");
        Run run = pull("--watch").prints("(1 file)");
        server.client.delete("p/sub/a");
        run.prints("(0 files)");
    }
}
