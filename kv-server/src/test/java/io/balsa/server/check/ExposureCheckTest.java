package io.balsa.server.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.port.admission.ProtectedMode;
import io.balsa.server.options.ServerOptions;
import java.net.InetSocketAddress;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class ExposureCheckTest {
    private static final String TLS = "--tls-cert c --tls-key k ";
    private static final String OPEN = "--allow-unauthenticated ";

    private static ExposureCheck check(String arguments) {
        ServerOptions options = new ServerOptions();
        new CommandLine(options).parseArgs(("--id n1 --data-dir d " + arguments).split(" +"));
        return new ExposureCheck(options.config());
    }

    @ParameterizedTest
    @CsvSource({
        "'', 0",
        OPEN + "--http localhost:0 --raft [::1]:0, 0",
        "--http 10.0.0.1:8081, 0",
        OPEN + "--http 10.0.0.1:8081, 1",
        OPEN + "--http 10.0.0.1:8081 --etcd-port 2379, 2",
        "--http 0.0.0.0:8081 --raft 0.0.0.0:9081, 1",
        "--http 0.0.0.0:8081 --raft 0.0.0.0:9081 --operator-token t, 0",
        "--http 0.0.0.0:8081 --raft 0.0.0.0:9081 --operator-token t --tls-optional, 1",
        OPEN + "--http 0.0.0.0:8081 --raft 0.0.0.0:9081, 2",
        OPEN + "--http 10.0.0.1:8081 --raft 10.0.0.1:9081 " + TLS + ", 2",
        OPEN + "--http 10.0.0.1:8081 --raft 10.0.0.1:9081 " + TLS + "--tls-ca a, 1",
        OPEN + "--http 10.0.0.1:8081 --raft 10.0.0.1:9081 " + TLS + "--tls-ca a --tls-client-auth, 0",
        OPEN + "--http 10.0.0.1:8081 --raft 10.0.0.1:9081 " + TLS + "--tls-ca a --tls-client-auth --tls-optional, 2"
    })
    void portIsReportedAsExposedIfItServesOtherMachinesWithoutAClientCertificate(String arguments, int ports) {
        assertThat(check(arguments).ports(false)).isEqualTo(ports);
    }

    @ParameterizedTest
    @CsvSource({
        "--http 0.0.0.0:8081, 127.0.0.1, localhost:8081,",
        "--http [::]:8081, ::1, [::1]:8081,",
        "--http 0.0.0.0:8081, 10.0.0.2, 10.0.0.1:8081, REMOTE_CLIENT",
        "--http 0.0.0.0:8081, 10.0.0.1, 10.0.0.1:8081, REMOTE_CLIENT",
        "--http 10.0.0.1:8081, 10.0.0.1, 10.0.0.1:8081,",
        "--http 10.0.0.1:8081, 10.0.0.2, localhost, REMOTE_CLIENT",
        "--http 10.0.0.1:8081 --auth, 10.0.0.2, 10.0.0.1, REMOTE_CLIENT",
        "--http 10.0.0.1:8081 --allowed-hosts a.test, 10.0.0.2, a.test, REMOTE_CLIENT",
        TLS + "--tls-ca a, 10.0.0.2, 10.0.0.1, REMOTE_CLIENT",
        TLS + "--tls-ca a --tls-client-login, 10.0.0.2, 10.0.0.1, REMOTE_CLIENT",
        TLS + "--tls-ca a --tls-client-auth --tls-optional, 10.0.0.2, 10.0.0.1, REMOTE_CLIENT",
        TLS + "--tls-ca a --tls-client-auth, 10.0.0.2, a.test,",
        OPEN + ", 10.0.0.2, a.test,",
        OPEN + "--allowed-hosts a.test, 10.0.0.2, a.test,",
        OPEN + "--allowed-hosts a.test, 10.0.0.2, b.test, FOREIGN_HOST",
        "'', 127.0.0.1, a.test, FOREIGN_HOST",
        "'--allowed-hosts a.test,B.test', 127.0.0.1, b.test:8080,",
        "--http a.test:8081 --advertise-http http://b.test, 127.0.0.1, a.test,",
        "--advertise-http https://a.test:8443, 127.0.0.1, a.test,",
        "--http 0.0.0.0:8081 --advertise-raft a.test:9081, 127.0.0.1, a.test,",
        "--etcd-port 2379 --advertise-etcd http://a.test:2379, 127.0.0.1, a.test,"
    })
    void settingsDecideWhoIsServedWhileAuthenticationIsOff(
            String arguments, String client, String host, ProtectedMode.@Nullable Rejection expected) {
        ProtectedMode mode = check(arguments).protectedMode(() -> false, () -> true);
        boolean isAdmitted = mode.admits(new InetSocketAddress(client, 1), new InetSocketAddress("10.0.0.1", 8081));
        assertThat(mode.check(isAdmitted, host, _ -> false)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "'', 127.0.0.1:8081, FORWARDED",
        "'', localhost, FORWARDED",
        "'', , FORWARDED",
        "--advertise-http http://a.test, a.test, FORWARDED",
        "--allowed-hosts a.test, 127.0.0.1:8081, FORWARDED",
        "--allowed-hosts a.test, b.test, FOREIGN_HOST",
        "--allowed-hosts a.test, A.test:443,",
        "--allowed-hosts a.test, ,",
        "--allowed-hosts 127.0.0.1, 127.0.0.1:8081,",
        "--allowed-hosts [::1], [::1]:8081,",
        "--allowed-hosts [::1], [::2]:8081, FORWARDED",
        OPEN + ", a.test,",
        OPEN + "--allowed-hosts a.test, 127.0.0.1,"
    })
    void forwardedRequestIsServedOnlyForAnAllowedHost(
            String arguments, @Nullable String host, ProtectedMode.@Nullable Rejection expected) {
        assertThat(check(arguments).protectedMode(() -> false, () -> true).check(true, host, _ -> true))
                .isEqualTo(expected);
        assertThat(check(arguments).protectedMode(() -> true, () -> true).check(true, host, _ -> true))
                .isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "--auth,",
        "--raft [::1]:9081 --operator-token t --tls-optional,",
        "--raft 0.0.0.0:9081, ERROR",
        "--raft a.test:9081 --join, ERROR",
        "--raft 10.0.0.1:9081 --auth, ERROR",
        OPEN + "--raft 10.0.0.1:9081 --auth, ERROR",
        TLS + "--raft 10.0.0.1:9081 --auth, ERROR",
        TLS + "--raft 10.0.0.1:9081 --auth --tls-optional, ERROR",
        OPEN + "--raft 10.0.0.1:9081,",
        "--raft 10.0.0.1:9081 --operator-token t,",
        TLS + "--raft 10.0.0.1:9081 --tls-ca a,",
        "--raft 10.0.0.1:9081 --auth --operator-token t --tls-optional, WARNING"
    })
    void raftPortBeyondLoopbackNeedsACredentialUnlessTheClusterIsOpen(
            String arguments, StartupReport.@Nullable Severity expected) {
        StartupReport report = new StartupReport();
        check(arguments).checkRaftPort(report);
        assertThat(report.items().stream().map(StartupReport.Item::severity))
                .containsExactlyElementsOf(Stream.ofNullable(expected).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "'', false",
        TLS + ", true",
        TLS + "--tls-optional, false",
        TLS + "--auth, false",
        TLS + OPEN + ", false",
        TLS + "--tls-ca a --tls-client-auth, false"
    })
    void processTokenIsNeededOnlyForHttpsInProtectedMode(String arguments, boolean isNeeded) {
        assertThat(check("--http 0.0.0.0:8081 " + arguments).needsProcessToken())
                .isEqualTo(isNeeded);
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://a.test", "a.test:8080", "*", "a.test,", "[::1]:8081"})
    void allowedHostsMustBePlainNames(String names) {
        assertThatThrownBy(() -> check("--allowed-hosts " + names)).hasMessageContaining("is not a host name");
    }
}
