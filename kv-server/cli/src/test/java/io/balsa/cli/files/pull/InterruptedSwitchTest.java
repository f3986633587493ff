package io.balsa.cli.files.pull;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.cli.files.FileNames;
import io.balsa.client.KeyValue;
import io.balsa.testkit.ServerJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses {@code strace} to kill a switch, or to fail it with a full disk, at each system call that changes the directory. */
@Tag("slow")
@EnabledOnOs(OS.LINUX)
final class InterruptedSwitchTest {
    private static final Map<String, String> OLD =
            Map.of("same", "0", "changed", "1", "gone", "1", "x", "1", "y/a", "1");
    private static final Map<String, String> NEW =
            Map.of("same", "0", "changed", "2", "added", "2", "x/a", "2", "y", "2");
    /** The state between the switch and the link of the added file. */
    private static final Map<String, String> UNLINKED = Map.of("same", "0", "changed", "2", "x/a", "2", "y", "2");

    @TempDir
    Path directory;

    public static void main(String[] arguments) throws IOException {
        install(Path.of(arguments[0]), NEW);
    }

    private static void install(Path root, Map<String, String> contents) throws IOException {
        SortedMap<String, KeyValue> files = new TreeMap<>();
        contents.forEach((name, content) -> files.put(name, KeyValue.of(name, content, 1)));
        try (TargetDirectory target = TargetDirectory.open(root, Duration.ZERO)) {
            target.switchTo(new FileSet("p/", 1, files));
            target.cleanUp();
        }
    }

    private static Map<String, String> readable(Path root) throws IOException {
        Map<String, String> found = new HashMap<>();
        for (String name :
                Stream.concat(OLD.keySet().stream(), NEW.keySet().stream()).toList()) {
            if (Files.isRegularFile(root.resolve(name))) {
                found.put(name, Files.readString(root.resolve(name)));
            }
        }
        return found;
    }

    @ParameterizedTest
    @ValueSource(strings = {"signal=KILL", "error=ENOSPC"})
    void directoryHasTheOldOrTheNewFiles(String fault) throws Exception {
        assumeTrue(
                new ProcessBuilder("sh", "-c", "strace -o /dev/null true")
                                .start()
                                .waitFor()
                        == 0,
                "strace may not trace here");
        Set<Map<String, String>> outcomes = new HashSet<>();
        for (String call : List.of("mkdir", "write", "fsync", "symlink", "rename", "unlink", "rmdir")) {
            boolean wasInterrupted = true;
            for (int nth = 1; wasInterrupted; nth++) {
                Path root = directory.resolve(call + nth);
                install(root, OLD);
                install(root, OLD);
                wasInterrupted = reachesFault(root, "/^" + call + "(at2?)?$", fault + ":when=" + nth);
                assertThat(readable(root)).as("%s", root).isIn(OLD, UNLINKED, NEW);
                assertThat(Files.isSymbolicLink(root.resolve("added")))
                        .as("a new link is never broken")
                        .isEqualTo(Files.exists(root.resolve("added")));
                if (wasInterrupted) {
                    outcomes.add(readable(root));
                }
                TargetDirectory.open(root, Duration.ZERO).close();
                assertThat(readable(root)).as("%s", root).isIn(OLD, NEW);
                assertThat(root.toFile().listFiles()).as("no broken links").allMatch(File::exists);
                assertThat(Walk.contents(root)).as("a walk finds one version").isEqualTo(readable(root));
                install(root, NEW);
                assertThat(readable(root)).isEqualTo(NEW);
                assertThat(root.resolve(FileNames.STATE).toFile().list())
                        .as("%s", root)
                        .hasSize(2);
            }
        }
        assertThat(outcomes).hasSize(3);
    }

    private boolean reachesFault(Path root, String calls, String fault) throws Exception {
        Process process = new ProcessBuilder(
                        "strace",
                        "-f",
                        "--trace=" + calls,
                        "--inject=" + calls + ":" + fault,
                        ServerJvm.JAVA,
                        "-Xint",
                        "-XX:+UseSerialGC",
                        "-XX:-UsePerfData",
                        "-cp",
                        System.getProperty("java.class.path"),
                        getClass().getName(),
                        root.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        boolean wasReached = output.contains("(INJECTED)") || output.contains("killed by SIGKILL");
        assertThat(process.waitFor() == 0 || wasReached).as(output).isTrue();
        return wasReached;
    }
}
