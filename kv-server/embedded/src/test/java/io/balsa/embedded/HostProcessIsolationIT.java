package io.balsa.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.ListQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What a node does to the process around it. The assertions are in {@link GuestProgram}. */
@EnabledOnOs(OS.LINUX)
@Timeout(300)
final class HostProcessIsolationIT {
    private static List<String> guest(Path directory, String program, String... more) throws IOException {
        List<String> command = Programs.java(
                "-Djava.io.tmpdir=" + Files.createDirectories(directory.resolve("tmp")),
                // Meant for the application's own libraries; the server's would fail on them.
                "-Dslf4j.provider=com.example.Missing",
                "-Dvertx.logger-delegate-factory-class-name=com.example.Missing",
                "-cp",
                System.getProperty("java.class.path"),
                GuestProgram.class.getName(),
                program,
                directory.toRealPath().resolve("data").toString());
        command.addAll(List.of(more));
        return command;
    }

    @Test
    @Tag("slow")
    void fiftyStartsLeaveNoTraceInTheProcess(@TempDir Path directory) throws Exception {
        assertThat(Programs.run(guest(directory, "cycles", "50"), directory)).contains("passed");
    }

    @Test
    @Tag("slow")
    void aClosedNodeDoesNotRetainTheApplicationsClassLoader(@TempDir Path directory) throws Exception {
        assertThat(Programs.run(guest(directory, "redeploy"), directory)).contains("passed");
    }

    @Test
    void aNodeRunsWithoutUnsafeAndWarnsOnlyAboutNativeAccess(@TempDir Path directory) throws Exception {
        for (String option : List.of("--sun-misc-unsafe-memory-access=deny", "--enable-native-access=ALL-UNNAMED")) {
            List<String> command = guest(directory.resolve(option.substring(2, 8)), "cycles", "2");
            command.add(1, option);
            assertThat(Programs.run(command, directory)).contains("passed").doesNotContain("Unsafe");
        }
    }

    @Test
    void anErrorNamesTheMissingJvmOption(@TempDir Path directory) throws Exception {
        Map<String, String> remedies = Map.of(
                "--limit-modules=java.se,jdk.management", "--add-modules=jdk.unsupported",
                "--illegal-native-access=deny", "--enable-native-access=ALL-UNNAMED");
        for (Map.Entry<String, String> remedy : remedies.entrySet()) {
            List<String> command = guest(directory, "refused", remedy.getValue());
            command.add(1, remedy.getKey());
            assertThat(Programs.run(command, directory)).contains("passed");
        }
    }

    @Test
    @Tag("slow")
    void aDiskFailureStopsOnlyTheNodeAndLosesNoAcknowledgedWrite(@TempDir Path directory) throws Exception {
        List<String> command = new ArrayList<>(List.of("bash", "-c", "ulimit -f 40000 && exec \"$@\"", "limited"));
        command.addAll(guest(directory, "disk"));
        assertThat(Programs.run(command, directory)).contains("halted after a storage failure", "passed");

        int acknowledged = Integer.parseInt(Files.readString(directory.resolve("acknowledged")));
        try (BalsaNode node = BalsaNode.builder()
                .dataDir(directory.resolve("data"))
                .http("127.0.0.1:0")
                .client(client -> client.deadline(Duration.ofSeconds(60)))
                .start()) {
            assertThat(acknowledged).isPositive();
            assertThat(node.client().count(ListQuery.prefix("key/")).keys())
                    .isBetween((long) acknowledged, acknowledged + 1L);
        }
    }
}
