package io.balsa.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.server.Host;
import io.balsa.server.ServerRunner;
import io.balsa.storage.datadir.DataDirectory;
import io.balsa.testkit.LocalNode;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/** A single server whose log was moved away, as its operator sees it. */
@Timeout(300)
final class DamagedStartTest {
    @TempDir
    private Path directory;

    private LocalNode node;

    @BeforeEach
    void misplaceTheLog() throws Exception {
        node = new LocalNode(directory, "n1");
        startAndStop();
        Files.move(node.data.resolve("log"), directory.resolve("log"));
    }

    private void startAndStop() throws Exception {
        try (LocalNode running = node) {
            running.start();
            running.awaitReady();
        }
    }

    private void failToStart() throws InterruptedException {
        ServerRunner runner = new ServerRunner(
                node.config(), Host.embedded(Runtime.getRuntime().maxMemory()));
        assertThat(runner.runUntilStopped()).isEqualTo(ServerRunner.EXIT_COULD_NOT_START);
    }

    @Test
    void failedStartCreatesNothingSoTheLogCanBePutBack() throws Exception {
        String[] before = node.data.toFile().list();
        failToStart();
        assertThat(node.data.toFile().list()).containsExactlyInAnyOrder(before);
        Files.move(directory.resolve("log"), node.data.resolve("log"));
        startAndStop();
    }

    @Test
    void diagnosisHasNoStackTrace() throws Exception {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger("io.balsa.launch.ServerRunner");
        logger.addAppender(log);
        try {
            failToStart();
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list)
                .filteredOn(event -> event.getLevel().isGreaterOrEqual(Level.INFO))
                .anyMatch(event -> event.getFormattedMessage().contains("Delete nothing"))
                .allMatch(event -> event.getThrowableProxy() == null);
    }

    @Test
    void recoverNamesTheStoreThatItQuarantines() throws Exception {
        LocalNode.Run run = LocalNode.run(
                new CommandLine(new RecoverCommand()), "--data-dir=" + node.data, "--raft=" + node.raft, "--yes");
        assertThat(run.exit()).as(run.output()).isZero();
        String name = DataDirectory.quarantinedStores(node.data).get(0).name();
        assertThat(run.output())
                .contains("quarantined in " + node.data.toRealPath().resolve(name));
    }
}
