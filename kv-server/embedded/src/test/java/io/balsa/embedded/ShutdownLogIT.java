package io.balsa.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("slow")
final class ShutdownLogIT {
    static final class Program {
        private Program() {}

        public static void main(String... arguments) {
            BalsaNode node = BalsaNode.builder()
                    .dataDir(Path.of(arguments[0]))
                    .http("127.0.0.1:0")
                    .start();
            Runtime.getRuntime().addShutdownHook(new Thread(node::close));
            System.exit(0);
        }
    }

    @Test
    void aNodeThatAShutdownHookClosesStillLogs(@TempDir Path directory) throws Exception {
        List<String> command = Programs.java(
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName(),
                directory.resolve("data").toString());
        assertThat(Programs.run(command, directory)).containsOnlyOnce("has shut down");
    }
}
