package io.balsa.server.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.report.health.OpenFileLimit;
import io.balsa.server.config.ServerConfig;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

final class ConnectionCapacityTest {
    @TempDir
    Path directory;

    private ServerConfig config(boolean hasTls, String option) throws IOException {
        LocalNode node = new LocalNode(directory, "n1");
        return hasTls ? node.config(option, "--tls-cert=c", "--tls-key=k", "--tls-ca=a") : node.config(option);
    }

    @ParameterizedTest
    @CsvSource({
        "250, 64536, false, 20000",
        "250, 64536, true, 12000",
        "500, 64536, true, 18285",
        "192, 64536, false, 16384",
        "250, 15000, false, 15000",
        "32, 64536, false, 12000",
        "250, 3096, false, 3096"
    })
    void defaultFollowsTheResources(long mib, long files, boolean hasTls, int expected) throws IOException {
        assertThat(new ConnectionCapacity(mib << 20, files).limit(config(hasTls, "--quota-mb=1"), false))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "32, 24, true, 12000, ''",
        "500, 40000, false, 40000, ''",
        "500, 40000, true, 40000, little-memory",
        "500, 39999, false, 40000, few-open-files"
    })
    void aConfiguredLimitNeedsMemoryAndOpenFiles(long mib, long files, boolean hasTls, int limit, String error)
            throws IOException {
        StartupReport report = new StartupReport();
        new ConnectionCapacity(mib << 20, files).check(config(hasTls, "--max-connections=" + limit), report);
        assertThat(report.of(StartupReport.Severity.ERROR))
                .extracting(StartupReport.Item::name)
                .containsExactly(error.isEmpty() ? new String[0] : new String[] {error});
    }

    @ParameterizedTest
    @CsvSource({
        "unlimited, --quota-mb=1, 12000",
        "4096, --quota-mb=1, 3096",
        "4096, --max-connections=4000, 3096",
        "4096, --max-connections=3000, 3000",
        "2048, --quota-mb=1, 1536",
        "1024, --quota-mb=1, 768",
        "512, --quota-mb=1, 312"
    })
    void theOpenFilesLowerASettingAndTheDefaultOfAnEmbeddedServer(String files, String option, int expected)
            throws IOException {
        ConnectionCapacity capacity = new ConnectionCapacity(500 << 20, new OpenFileLimit(files).connections());
        assertThat(capacity.limit(config(false, option), true)).isEqualTo(expected);
    }

    @Test
    void theEtcdPortLowersTheDefault() throws IOException {
        ServerConfig config = config(false, "--etcd-port=0");
        assertThat(new ConnectionCapacity(250 << 20, 64_536).limit(config, false))
                .isEqualTo(12_000);
        assertThat(new ConnectionCapacity(500 << 20, 64_536).limit(config, false))
                .isEqualTo(19_692);
    }

    @ParameterizedTest
    @CsvSource({"12000, 0", "12001, 1"})
    void aServerWarnsOfAClientLimitAboveItsOwnDefault(int limit, int warnings) throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger("io.balsa.Server");
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        logged.start();
        logger.addAppender(logged);
        try (LocalNode node = new LocalNode(directory, "n1")) {
            node.start("--client-connections=" + limit);
        } finally {
            logger.detachAppender(logged);
        }
        assertThat(List.copyOf(logged.list))
                .filteredOn(event -> event.getFormattedMessage().contains("at most 12000 connections in total"))
                .hasSize(warnings);
    }

    @ParameterizedTest
    @CsvSource({"128, 1", "250, 0"})
    void theCheckComparesAClientLimitWithTheDerivedDefault(long mib, int warnings) throws IOException {
        ConnectionCapacity capacity = new ConnectionCapacity(mib << 20, Long.MAX_VALUE);
        assertThat(StartupCheck.run(config(false, "--client-connections=15000"), capacity)
                        .items())
                .filteredOn(item -> item.text().contains("connections in total"))
                .hasSize(warnings);
    }

    @Test
    void aServerDoesNotStartWithALimitThatItCannotHold() throws IOException {
        try (LocalNode node = new LocalNode(directory, "n1")) {
            node.limitMemory(256 << 20);
            assertThatThrownBy(() -> node.start("--max-connections=30000"))
                    .hasMessageContainingAll("--max-connections", "352 MiB", "BALSA_HEAP");
        }
    }
}
