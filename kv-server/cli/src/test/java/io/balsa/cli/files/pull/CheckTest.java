package io.balsa.cli.files.pull;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.files.FilesServer.Run;
import io.balsa.cli.files.SharedServer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A check protects the installed files, and a person can always repair them. */
@Tag("extended")
final class CheckTest extends SharedServer {
    @TempDir
    Path outside;

    private Run pull(String... options) {
        return server.start("pull", directory, options);
    }

    @BeforeEach
    void install() {
        server.put("p/a", "good", "p/same", "same");
        pull().exits(0);
    }

    /** Returns a check that reads the installed file, as it would through an absolute include. */
    private String checkOfInstalledFile() {
        return "! grep -q typo " + directory.resolve("a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"include ", "#includedir "})
    void fixPassesAfterAFailedReloadOfFilesThatNameTheDirectory(String directive) {
        String[] options = {"--check", checkOfInstalledFile(), "--reload", "! grep -q typo $BALSA_DIR/a"};
        server.put("p/a", "typo", "p/main", "# A comment\n" + directive + directory);
        pull(options).exits(7);
        server.put("p/a", "fixed");
        pull(options).exits(0).prints("switching anyway");
        assertThat(directory.resolve("a")).hasContent("fixed");
    }

    @Test
    void withoutAFailedReloadTheFixNeedsThePrintedCommand() throws IOException {
        String[] options = {"--check", checkOfInstalledFile(), "--reload", "true secret"};
        server.put("p/a", "typo", "p/main", directory + "/a");
        pull(options).exits(0);
        server.put("p/a", "fixed");
        Run rejected = pull(options).exits(3);
        assertThat(rejected.err()).doesNotContain("secret");
        assertThat(directory.resolve("a")).hasContent("typo");
        server.follow(rejected, "pull").exits(0);
        assertThat(directory.resolve("a")).hasContent("fixed");
    }

    @Test
    void checkThatFailsOnAllFilesStillRejectsAfterAFailedReload() {
        server.put("p/a", "# " + directory);
        pull("--reload", "false").exits(7);
        server.put("p/a", "typo", "p/main", directory + "/a");
        pull("--check", "false", "--reload", "true").exits(3);
        assertThat(directory.resolve("main")).doesNotExist();
    }

    @Test
    void checkRunsOncePerChange() {
        Path log = outside.resolve("log");
        server.put("p/a", "next");
        pull("--check", "cat $BALSA_DIR/a >>" + log).exits(0);
        assertThat(log).hasContent("next");
    }

    @Test
    void failedCheckKeepsAnUncheckedVersionThatNamesTheDirectory() {
        server.put("p/serial", "5", "p/main", directory + "/a");
        pull().exits(0);
        server.put("p/serial", "3");
        pull("--check", "[ $(cat $BALSA_DIR/serial) -gt $(cat " + directory + "/serial) ]")
                .exits(3)
                .prints("'main' names " + directory + " by its absolute path");
        assertThat(directory.resolve("serial")).hasContent("5");
    }

    @Test
    void similarPathOrCommentCausesNoWarning() {
        server.put("p/a", directory + "2/a /other" + directory + "\n\t#ServerRoot " + directory);
        assertThat(pull("--check", "true").exits(0).err()).isEmpty();
    }

    @Test
    void watchWarnsOnceOfTheSameFile() {
        server.put("p/unused", directory + "/a");
        Run run = pull("--watch", "--check", "true").prints("switched");
        run.prints("switched to revision " + server.put("p/a", "next")).stop();
        assertThat(run.err()).containsOnlyOnce("by its absolute path");
    }

    @Test
    void brokenCheckAdmitsNothing() {
        server.put("p/a", "next");
        pull("--check", "false").exits(3);
        server.put("p/main", directory + "/a");
        pull("--check", "true").exits(0);
        server.put("p/a", "later");
        pull("--check", "false").exits(3);
    }

    @Test
    void checkThatDemandsAHigherSerialKeepsRejecting() {
        String[] options = {"--check", "[ $(cat $BALSA_DIR/serial) -gt $(cat " + directory + "/serial) ]"};
        server.put("p/serial", "2");
        pull("--check", "true").exits(0);
        for (int serial = 3; serial <= 5; serial++) {
            server.put("p/serial", "1");
            pull(options).exits(3);
            server.put("p/serial", Integer.toString(serial));
            assertThat(pull(options).exits(0).err()).isEmpty();
        }
    }

    @Test
    void workingCheckStillRejectsAfterAFailedReload() {
        server.put("p/a", "next", "p/main", directory + "/a");
        pull("--reload", "false").exits(7);
        server.put("p/a", "typo");
        pull("--check", "! grep -q typo $BALSA_DIR/a", "--reload", "true").exits(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void checkChangesOnlyACopyThatIsThenDeleted(boolean passes) throws IOException {
        server.put("p/a", "next");
        Path log = outside.resolve("log");
        pull("--check", "cd $BALSA_DIR; pwd >>" + log + "; echo x | tee a same new; " + passes)
                .exits(passes ? 0 : 3);
        assertThat(Walk.contents(directory)).isEqualTo(Map.of("a", passes ? "next" : "good", "same", "same"));
        assertThat(Files.readAllLines(log)).isNotEmpty().allMatch(copy -> Files.notExists(Path.of(copy)));
    }

    @ParameterizedTest
    @CsvSource({"700, 700, 700", "700, 755, 700", "755, 700, 700", "700, 2750, 2750"})
    void copyIsSharedOnlyWithAGroupThatCanReadThePulledFiles(String parent, String pulled, String copied)
            throws IOException {
        Path root = outside.toRealPath().resolve("pulled");
        Files.setAttribute(Files.createDirectories(root.resolve("..balsa")), "unix:mode", 0750);
        Files.setAttribute(root, "unix:mode", Integer.parseInt(pulled, 8));
        Files.setAttribute(outside, "unix:mode", Integer.parseInt(parent, 8));
        try (CheckCopy copy = CheckCopy.create(root, Map.of())) {
            int mode = (Integer) Files.getAttribute(copy.files(), "unix:mode");
            assertThat(Integer.toOctalString(mode & 07777)).isEqualTo(copied);
        }
    }

    @Test
    void copyLiesInTheStateOnlyIfNoOtherPlaceWorks() throws IOException {
        Path root = directory.toRealPath();
        Map<String, ByteBuffer> contents = Map.of("a", UTF_8.encode("next"));
        String missing = outside.resolve("missing").toString();
        try (CheckCopy copy = CheckCopy.create(root, contents, missing, List.of(root.toString(), outside.toString()))) {
            assertThat(copy.files()).hasParent(outside);
        }
        try (CheckCopy copy = CheckCopy.create(root, contents, null, List.of(missing))) {
            assertThat(copy.files()).hasParent(root.resolve("..balsa"));
            assertThat(copy.files().resolve("a")).hasContent("next");
        }
        assertThat(Walk.contents(directory)).isEqualTo(Map.of("a", "good", "same", "same"));
    }

    @Test
    void copyLiesInTheStateWithItsGroupIfTheChosenPlaceIsInTheDirectory() throws IOException {
        Path root = directory.toRealPath();
        Path state = Files.setAttribute(root.resolve("..balsa"), "unix:mode", 02750);
        try (CheckCopy copy = CheckCopy.create(root, Map.of(), root.toString(), List.of(outside.toString()))) {
            assertThat(copy.files()).hasParent(state);
            assertThat(Files.getAttribute(copy.files(), "unix:gid")).isEqualTo(Files.getAttribute(state, "unix:gid"));
        }
    }

    @Test
    void nextStartDeletesTheCopyOfAKilledCheck() throws IOException {
        Path abandoned = CheckCopy.create(directory.toRealPath(), Map.of()).files();
        pull().exits(0);
        assertThat(abandoned).doesNotExist();
    }
}
