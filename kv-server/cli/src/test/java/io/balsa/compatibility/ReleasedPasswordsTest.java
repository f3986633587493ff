package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.process.Ports;
import io.balsa.testkit.Directories;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.compatibility.Build;
import io.balsa.testkit.compatibility.CoordinationData;
import io.balsa.testkit.compatibility.Exchange;
import io.balsa.testkit.compatibility.Releases;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A password that a released server hashed and stored is accepted at the etcd port. */
@Tag("slow")
final class ReleasedPasswordsTest {
    private final Build today = new Build("today", ServerProcess.java());

    @TempDir
    Path work;

    static Stream<String> releases() {
        return Stream.of("5b7b62d", Releases.NEWEST);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void passwordInADataDirectoryIsAccepted(String commit) throws Exception {
        int port = Ports.free();
        Path data = work.resolve("data");
        Directories.unpack(Releases.folder(commit).resolve("killed.zip"), data);
        assertLogin(today.server("n2", data, work.resolve("log"), "--etcd-port=" + port), port);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void passwordInABackupIsAccepted(String commit) throws Exception {
        int port = Ports.free();
        assertLogin(
                today.restore(
                        Releases.folder(commit).resolve("all.backup"),
                        work,
                        List.of("--etcd-port=" + port),
                        "--long-revisions"),
                port);
    }

    private static void assertLogin(ServerProcess server, int etcdPort) throws Exception {
        Build.start(server);
        try {
            Exchange login = Exchange.of("POST /v3/auth/authenticate", CoordinationData.LOGIN)
                    .succeedAt(URI.create("http://127.0.0.1:" + etcdPort));
            assertThat(login.field("token")).isNotEmpty();
        } finally {
            server.terminate();
        }
    }
}
