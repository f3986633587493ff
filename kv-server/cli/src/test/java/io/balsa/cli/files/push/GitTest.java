package io.balsa.cli.files.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cli.files.FilesServer.Run;
import io.balsa.cli.files.SharedServer;
import io.balsa.client.ListQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code balsa push} in a subdirectory of a Git repository. */
@Tag("extended")
final class GitTest extends SharedServer {
    private int shell(String script) throws IOException, InterruptedException {
        return new ProcessBuilder("sh", "-ec", script)
                .directory(directory.toFile())
                .start()
                .waitFor();
    }

    @BeforeEach
    void createRepository() throws Exception {
        assumeTrue(shell("git --version") == 0, "git is missing");
        write(".gitignore", ".env\n");
        write("config/sub/a", "1");
        write("config/sub/.env", "secret");
        Files.createSymbolicLink(directory.resolve("config/link"), Path.of("sub"));
        assertThat(shell("git init -q; git add .")).isZero();
        write("config/untracked", "2");
    }

    private Run push(String... options) {
        return server.start("push", directory.resolve("config"), options);
    }

    private static List<String> keys() {
        return server.client
                .list(ListQuery.all())
                .map(entry -> entry.key().toString())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--yes", "--dry-run"})
    void anIgnoredFileStopsThePush(String mode) {
        Run run = push(mode, "--values").exits(4);
        assertThat(run.err())
                .contains("Git ignores the file for 'p/link/.env' and 1 more", "--tracked", "--include-ignored");
        assertThat(run.out()).isEmpty();
        assertThat(keys()).isEmpty();
    }

    @Test
    void anExcludedIgnoredFileDoesNotStopThePush() {
        push("--yes", "--exclude", ".env").exits(0);
        assertThat(keys()).containsExactly("p/link/a", "p/sub/a", "p/untracked");
    }

    @Test
    void includedIgnoredFilesAreStoredButNeverPrinted() {
        server.put("p/old", "former");
        Run run = push("--yes", "--prune", "--include-ignored", "--values").exits(0);
        assertThat(keys()).containsExactly("p/link/.env", "p/link/a", "p/sub/.env", "p/sub/a", "p/untracked");
        assertThat(run.out()).contains("+ 2", "- former").doesNotContain("secret");
    }

    @Test
    void trackedPushesOnlyWhatGitTracksAndPrunesTheRestWithoutPrintingIt() {
        push("--yes", "--include-ignored").exits(0);
        Run run = push("--yes", "--tracked", "--prune", "--values").exits(0);
        assertThat(keys()).containsExactly("p/link/a", "p/sub/a");
        assertThat(run.err()).isEmpty();
        assertThat(run.out()).contains("delete p/sub/.env").doesNotContain("secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"build/", "build/config", "build/config/*"})
    void aDirectoryThatIsIgnoredAsAWholeIsPushedWithoutPrintingIt(String rule) throws IOException {
        write(".gitignore", rule + "\n");
        write("build/config/a", "secret");
        write("build/config/b", "secret");
        server.put("p/old", "secret");
        Run run = server.start("push", directory.resolve("build/config"), "--prune", "--yes", "--values")
                .exits(0)
                .prints("Git ignores all");
        assertThat(run.out())
                .contains("create p/a", "create p/b", "delete p/old")
                .doesNotContain("secret");
    }

    @Test
    void aDirectoryThatOnlyHasAnIgnoredFileIsNotIgnoredAsAWhole() throws IOException {
        write("local/.env", "secret");
        server.start("push", directory.resolve("local"), "--yes").exits(4).prints("ignores the file for 'p/.env'");
        assertThat(keys()).isEmpty();
    }

    @Test
    void nestedRepositoryHasItsOwnRules() throws Exception {
        write("config/nested/.gitignore", "key\n");
        write("config/nested/key", "secret");
        assertThat(shell("git init -q config/nested")).isZero();
        push("--yes", "--exclude", ".env").exits(4).prints("ignores the file for 'p/nested/key'");
    }

    @Test
    void trackedLinkCannotPublishAnUntrackedFile() throws Exception {
        assertThat(shell("ln -s sub/.env config/env; git add config/env")).isZero();
        push("--yes", "--tracked").exits(4).prints("leads to a file that Git does not track");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "git submodule deinit -q -f config/rules",
                "git submodule deinit -q -f config/rules; rm -rf .git/modules; git submodule -q init",
                "git submodule deinit -q -f config/rules; git clone -q library config/rules",
                "git sparse-checkout set config/sub",
                "rm config/rules/b 'config/[x] y/c'"
            })
    void pruneKeepsTheKeysOfTrackedFilesThatAreNotCheckedOut(String removal) throws Exception {
        write("library/b", "1");
        write("config/[x] y/c", "1");
        String commit = "git -c user.name=test -c user.email=test@example.org commit -qm first; ";
        assertThat(shell("(cd library; git init -q; git add .; " + commit + ");"
                        + " git -c protocol.file.allow=always submodule -q add \"$PWD/library\" config/rules; git add config; "
                        + commit))
                .isZero();
        push("--yes", "--tracked", "--prune").exits(0);
        List<String> all = keys();
        assertThat(all).contains("p/rules/b", "p/[x] y/c");

        assertThat(shell(removal)).isZero();
        push("--yes", "--tracked").exits(0);
        server.put("p/old", "1");
        Run refused = push("--yes", "--tracked", "--prune").exits(4).prints("is not checked out");
        server.follow(refused, "push").exits(0);
        assertThat(keys()).isEqualTo(all);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rm config/sub/b", "git submodule deinit -q -f config/rules"})
    void pruneKeepsTheKeysBehindALinkToAnAbsentPath(String removal) throws Exception {
        write("library/b", "1");
        write("config/sub/b", "1");
        Files.createSymbolicLink(directory.resolve("config/sub/rules"), Path.of("../rules"));
        assertThat(
                        shell(
                                "(cd library; git init -q; git add .; git -c user.name=test -c user.email=test@example.org commit -qm first);"
                                        + " git -c protocol.file.allow=always submodule -q add \"$PWD/library\" config/rules; git add config"))
                .isZero();
        push("--yes", "--tracked", "--prune").exits(0);
        List<String> all = keys();
        assertThat(all).contains("p/link/b", "p/sub/rules/b", "p/link/rules/b");

        assertThat(shell(removal)).isZero();
        server.follow(push("--yes", "--tracked", "--prune").exits(4), "push").exits(0);
        assertThat(keys()).isEqualTo(all);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rules", "rules/", "rules/*", "rules/**"})
    void pruneAcceptsAnAbsentSubmoduleThatIsExcluded(String pattern) throws Exception {
        assertThat(shell("mkdir config/rules; git update-index --add --cacheinfo 160000," + "1".repeat(40)
                        + ",config/rules"))
                .isZero();
        server.put("p/rules/b", "1");
        push("--yes", "--tracked", "--prune").exits(4).prints("is not checked out");
        push("--yes", "--tracked", "--prune", "--exclude", pattern).exits(0);
        assertThat(keys()).contains("p/rules/b");
    }

    @Test
    void aRepositoryThatGitRejectsNeedsTheOptionAndShowsNoContents() throws IOException {
        write(".git/config", "[invalid");
        server.put("p/old", "former");
        push("--yes", "--prune").exits(4).prints("cannot find out which files Git ignores");
        assertThat(keys()).containsExactly("p/old");
        assertThat(push("--yes", "--prune", "--include-ignored", "--values")
                        .exits(0)
                        .out())
                .contains("create p/sub/.env", "delete p/old")
                .doesNotContain("secret", "former");
    }

    @Test
    void trackedRequiresARepository(@TempDir Path plain) throws IOException {
        Files.writeString(plain.resolve("a"), "1");
        server.start("push", plain, "--yes", "--tracked").exits(4).prints("git failed");
        assertThat(keys()).isEmpty();
    }
}
