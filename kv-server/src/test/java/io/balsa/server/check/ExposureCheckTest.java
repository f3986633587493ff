package io.balsa.server.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.launch.ServerOptions;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class ExposureCheckTest {
    private static final String TLS = "--tls-cert c --tls-key k ";

    @ParameterizedTest
    @CsvSource({
        "'', 0",
        "--http localhost:0 --raft [::1]:0, 0",
        "--http 10.0.0.1:8081, 1",
        "--http 0.0.0.0:8081 --raft 0.0.0.0:9081, 2",
        "--http 10.0.0.1:8081 --raft 10.0.0.1:9081 " + TLS + ", 2",
        "--http 10.0.0.1:8081 --raft 10.0.0.1:9081 " + TLS + "--tls-ca a, 1",
        "--http 10.0.0.1:8081 --raft 10.0.0.1:9081 " + TLS + "--tls-ca a --tls-client-auth, 0",
        "--http 10.0.0.1:8081 --raft 10.0.0.1:9081 " + TLS + "--tls-ca a --tls-client-auth --tls-optional, 2"
    })
    void portIsReportedAsExposedIfRemotelyReachableWithoutAClientCertificate(String arguments, int ports) {
        ServerOptions options = new ServerOptions();
        new CommandLine(options)
                .parseArgs(Stream.concat(
                                Stream.of("--id", "n1", "--data-dir", "d"),
                                Arrays.stream(arguments.split(" ")).filter(word -> !word.isEmpty()))
                        .toArray(String[]::new));
        assertThat(new ExposureCheck(options.config()).ports(false)).isEqualTo(ports);
    }
}
