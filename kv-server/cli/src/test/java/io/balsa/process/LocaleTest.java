package io.balsa.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Commands without a launcher, which would set a UTF-8 locale. */
@EnabledOnOs(OS.LINUX)
@Tag("slow")
final class LocaleTest {
    /** "имя" and "год" for a shell, whatever locale this test runs in, and an "é" that is no UTF-8. */
    private static final String VARIABLES = "name=$(printf '\\320\\270\\320\\274\\321\\217');"
            + " year=$(printf '\\320\\263\\320\\276\\320\\264');"
            + " latin=$(printf '\\351'); ";

    @TempDir
    Path tools;

    @TempDir
    Path directory;

    /** What {@code script} does in {@link #directory} in the locale. */
    private ServerProcess.Run shell(String locale, String script) throws Exception {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", VARIABLES + script)
                .directory(directory.toFile())
                .redirectErrorStream(true);
        ServerProcess.addBalsaToPath(builder, tools);
        builder.environment().put("LC_ALL", locale);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new ServerProcess.Run(process.waitFor(), output);
    }

    @Test
    void nonAsciiArgumentsAreStoredUnchangedOrRejected() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start("locale", 1, "lan")) {
            String to = " --timeout 2m --endpoints " + cluster.server("n1").http() + "; ";
            assertThat(shell(
                                    "C.UTF-8",
                                    "balsa put $name $year" + to + "balsa put $year 2" + to + "balsa get $name" + to
                                            + "balsa list --keys-only" + to)
                            .output())
                    .matches("created at revision \\d+\ncreated at revision \\d+\nгод\nгод\nимя\n");
            assertThat(shell("C.UTF-8", "printf file > $name; balsa put f --file $name" + to + "balsa get f" + to)
                            .output())
                    .endsWith("\nfile\n");
            ServerProcess.Run refused = shell("C.UTF-8", "balsa put $latin 1" + to);
            assertThat(refused.exit()).isEqualTo(2);
            assertThat(refused.output()).hasLineCount(1).contains("is not UTF-8");
            ServerProcess.Run undecoded = shell("C", "balsa put $name 1" + to);
            assertThat(undecoded.exit()).isEqualTo(2);
            assertThat(undecoded.output()).hasLineCount(1).contains("set LC_ALL=C.UTF-8");
        }
    }

    @Test
    void pushAndPullKeepNonAsciiFileNamesOrRejectTheLocale() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start("locale-files", 1, "lan")) {
            String to = " --timeout 2m --endpoints " + cluster.server("n1").http() + "; ";
            String push = "balsa push $name --yes --prefix $year" + to;
            String pull = "balsa pull $year --prefix $year" + to;
            ServerProcess.Run run = shell(
                    "C.UTF-8",
                    "set -e; mkdir -p $name/$year; echo 1 >\"$name/$year/a $name\"; " + push + pull
                            + "echo 2 >$name/$name; " + push + pull + "rm $name/$name; "
                            + push.replace("--yes", "--yes --prune") + pull + pull
                            + "diff -r -x '..*' $name $year; ls $year/..balsa");
            assertThat(run.exit()).as(run.output()).isZero();
            assertThat(run.output())
                    .contains("create год/год/a имя\n", "up to date")
                    .endsWith(")\n3\nlock\n");
            assertThat(shell("C.UTF-8", "touch $name/$latin; " + push).output()).contains("is not valid UTF-8");

            String prefix = " --prefix plain" + to;
            String setUp = "mkdir from; echo 1 >from/$name; balsa push from --yes" + prefix + "balsa pull old" + prefix;
            assertThat(shell("C.UTF-8", setUp).exit()).isZero();
            for (String command : List.of("push from --yes", "pull new", "pull old")) {
                ServerProcess.Run rejected = shell("C", "balsa " + command + prefix);
                assertThat(rejected.exit()).as(command).isNotZero();
                assertThat(rejected.output()).hasLineCount(1).contains("set LC_ALL=C.UTF-8");
            }
            assertThat(shell("C.UTF-8", "cat old/$name").output()).isEqualTo("1\n");
        }
    }

    /** The JVM uses ASCII if any category's locale is missing, although the character set is UTF-8. */
    @Test
    void launcherAcceptsNonAsciiArgumentsBesideALocaleThatIsNotInstalled() throws Exception {
        String launcher = Path.of("../deploy/local/jvm.bash").toAbsolutePath().toString();
        ServerProcess.Run run = shell(
                "",
                "LANG=C.UTF-8 LC_TIME=xx_XX.UTF-8 bash -c 'source \"$0\" && balsa help $1' '" + launcher + "' $name");
        assertThat(run.output()).contains("имя").doesNotContain("LC_ALL=");
    }

    @Test
    void launcherAcceptsNonAsciiArgumentsWithoutALocaleAndTheProgramLocale() throws Exception {
        String launcher = Path.of("../deploy/local/jvm.bash").toAbsolutePath().toString();
        ServerProcess.Run run = shell(
                "",
                "env -u LANG -u LC_CTYPE bash -c 'path=$PATH PATH=$PWD; source \"$0\" && PATH=$path && balsa help $1' '"
                        + launcher + "' $name");
        assertThat(run.output()).contains("имя").doesNotContain("LC_ALL=");
    }

    /** It was another directory, of question marks. */
    @Test
    void serverRejectsADataDirectoryPathThatTheLocaleCannotEncode() throws Exception {
        for (String where : List.of("--data-dir data", "--data-dir $year", "--data-dir $PWD/$year")) {
            ServerProcess.Run refused = shell(
                    "C",
                    "mkdir -p $name && cd $name"
                            + " && exec timeout 120 balsa server --id n1 --http 127.0.0.1:0 --raft 127.0.0.1:0 "
                            + where);
            assertThat(refused.exit()).as(refused.output()).isEqualTo(2);
            assertThat(refused.output()).contains("set LC_ALL=C.UTF-8");
        }
        try (Stream<Path> left = Files.list(directory)) {
            assertThat(left).hasSize(1);
        }
    }
}
