package io.balsa.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.ClientBuilder;
import io.balsa.client.UnauthenticatedException;
import io.balsa.testkit.LocalNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The CA that servers need for each other names no users unless that was chosen. */
final class CertificateLoginTest {
    @TempDir
    Path directory;

    private void restart(LocalNode server, String... more) throws Exception {
        List<String> options = new ArrayList<>(List.of(more));
        options.addAll(List.of(
                LocalNode.SOLE_VOTER,
                "--tls-cert=" + directory.resolve("n1.crt"),
                "--tls-key=" + directory.resolve("n1.key"),
                "--tls-ca=" + directory.resolve("ca.crt")));
        server.stop();
        server.start(options.toArray(String[]::new));
        server.awaitReady();
    }

    @Test
    void certificateLogsInOnlyWithAnOption() throws Exception {
        TestAuthority authority = new TestAuthority("Test CA");
        authority.issue("n1", "127.0.0.1").write(directory, "n1");
        authority.issue("operator").write(directory, "operator");
        try (LocalNode server = new LocalNode(directory, "n1")) {
            ClientBuilder named = server.client()
                    .endpoints("https://" + server.http)
                    .trust(directory.resolve("ca.crt"))
                    .certificate(directory.resolve("operator.crt"), directory.resolve("operator.key"));
            restart(server);
            try (BalsaClient client = named.build()) {
                assertThat(client.access().enable()).isPresent();
                assertThatThrownBy(() -> client.access().users())
                        .isInstanceOf(UnauthenticatedException.class)
                        .hasMessageContaining("--tls-client-login");
            }
            for (String option : List.of("--tls-client-login", "--tls-client-auth")) {
                restart(server, option);
                try (BalsaClient client = named.build()) {
                    assertThat(client.access().users()).as(option).isNotEmpty();
                }
            }
        }
    }
}
