package io.balsa.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code balsa push} on a real pseudo-terminal, and in the environment of a CI job or a Git hook. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
final class TerminalTest {
    @TempDir
    Path tools;

    @TempDir
    Path directory;

    private String onTerminal(String command, boolean isCi) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("script", "-qec", command, "/dev/null")
                .directory(directory.toFile())
                .redirectErrorStream(true);
        ServerProcess.addBalsaToPath(builder, tools);
        builder.environment().put("SHELL", "/bin/sh");
        builder.environment().put("CI", Boolean.toString(isCi));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    @Test
    void aDiffHasValuesOnlyIfSomebodyReadsTheTerminal() throws Exception {
        Files.writeString(directory.resolve("a"), "secret");
        try (ProcessCluster cluster = ProcessCluster.start("terminal", 1, "lan")) {
            String push = "balsa push . --prefix p --dry-run --timeout 2m --endpoints "
                    + cluster.server("n1").http();
            assertThat(onTerminal(push, false)).contains("+ secret");
            assertThat(onTerminal(
                            "! balsa backup - --endpoints "
                                    + cluster.server("n1").http(),
                            true))
                    .contains("a backup is binary");
            assertThat(onTerminal(push, true)).contains("create p/a").doesNotContain("secret");
            assertThat(onTerminal(push + " | cat", false))
                    .contains("create p/a")
                    .doesNotContain("secret");
        }
    }

    @Test
    void aCheckoutOfABareRepositoryHasIgnoredFilesToo() throws Exception {
        Path tree = Files.createDirectory(directory.resolve("tree"));
        Files.writeString(tree.resolve(".gitignore"), ".env\n");
        Files.writeString(tree.resolve(".env"), "secret");
        String push = "GIT_DIR=bare GIT_WORK_TREE=tree balsa push tree --prefix p --yes --endpoints http://127.0.0.1:";
        assertThat(onTerminal("git init -q --bare bare && ! " + push + Ports.free(), true))
                .contains("Git ignores the file for 'p/.env'");
    }
}
