package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cli.Balsa;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.port.admission.ProtectedMode;
import io.balsa.port.http.server.HttpConfig;
import io.balsa.testkit.LocalNode;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the Java client and {@code balsa} report at an address that protected mode does not admit. */
@Timeout(300)
final class RemoteClientTest {
    private static final String[] REMEDIES = {"--auth ", "--allow-unauthenticated"};

    private final TestServer server = new TestServer(HttpConfig.localhost(0), 1);
    private final String url = "http://127.0.0.1:" + server.port;

    @BeforeEach
    void protect() {
        server.api.useProtectedMode(new ProtectedMode((from, to) -> false, null, null, () -> false, () -> true));
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
    }

    @Test
    void javaClientFailsWithBothRemedies() {
        try (BalsaClient client = BalsaClient.builder()
                .endpoints(url)
                .deadline(LocalNode.WAIT_MAX)
                .build()) {
            assertThatThrownBy(() -> client.put("k", "v"))
                    .isInstanceOfSatisfying(
                            BalsaException.class,
                            failure -> assertThat(failure.code()).isEqualTo("protected_mode"))
                    .hasMessageContainingAll(REMEDIES);
            assertThatThrownBy(() -> client.get("k")).hasMessageContainingAll(REMEDIES);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "get k", "member list", "access on"})
    void commandFailsWithBothRemedies(String command) {
        String[] arguments = (command + " --timeout=1m --endpoints=" + url).split(" ");
        LocalNode.Run run = LocalNode.run(Balsa.commandLine(Map.of(), arguments), arguments);
        assertThat(run.exit()).isNotZero();
        assertThat(run.output().replaceAll("\\s+", " ")).contains(REMEDIES);
    }
}
