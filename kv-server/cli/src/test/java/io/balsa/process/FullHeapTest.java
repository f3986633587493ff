package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testkit.LocalNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Java client in a process whose heap is really full. The assertions are in {@link FullHeapProgram}. */
@Tag("slow")
@Timeout(300)
final class FullHeapTest {
    @Test
    void clientStopsLeadingWhileItsHeapIsFullAndRejoinsTheElectionAfterwards(@TempDir Path directory) throws Exception {
        LocalNode server = new LocalNode(directory, "n1");
        server.start();
        Path output = directory.resolve("output");
        Process application = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx24m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        FullHeapProgram.class.getName(),
                        server.url)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            var _ = application.waitFor(4, TimeUnit.MINUTES);
            assertThat(Files.readAllLines(output)).contains("passed");
        } finally {
            application.destroyForcibly();
            server.close();
        }
    }
}
