package io.balsa.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.junit.BalsaCluster;
import io.balsa.junit.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Leadership in an application whose heap is really full. The assertions are in {@link FullHeapApplication}. */
@BalsaCluster(nodes = 1)
@Tag("slow")
@Timeout(300)
class FullHeapIT {
    @Test
    void theLeaderStopsPublishesTheLossAndRejoins(TestCluster cluster, @TempDir Path directory) throws Exception {
        run(directory, "balsa.endpoints=" + cluster.url("n1"));
    }

    @Test
    void theLeaderAlsoStopsWithAnEmbeddedNode(@TempDir Path directory) throws Exception {
        run(directory, "balsa.embedded.data-dir=" + directory.resolve("data"), "balsa.embedded.http=127.0.0.1:0");
    }

    private static void run(Path directory, String... properties) throws Exception {
        Path output = directory.resolve("output");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx96m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                FullHeapApplication.class.getName()));
        command.addAll(List.of(properties));
        Process application = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            var _ = application.waitFor(4, TimeUnit.MINUTES);
            assertThat(Files.readAllLines(output)).contains("passed");
        } finally {
            application.destroyForcibly();
        }
    }
}
