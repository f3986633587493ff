package io.balsa.port.http;

import io.balsa.tls.TestAuthority;
import io.balsa.tls.TlsConfig;
import io.balsa.tls.TlsPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** The same with TLS. */
@Tag("slow")
final class TlsConnectionTest extends ConnectionTest {
    private static final TestAuthority AUTHORITY = new TestAuthority("Test CA");

    @TempDir
    static Path directory;

    private final List<TlsPort> ports = new ArrayList<>();

    @BeforeAll
    static void issue() throws IOException {
        AUTHORITY.issue("localhost").write(directory, "n1");
    }

    @Override
    TlsPort tls() {
        try {
            TlsPort port = new TlsPort(
                    TlsConfig.forClients(directory.resolve("n1.crt"), directory.resolve("n1.key"), null, false));
            ports.add(port);
            return port;
        } catch (IOException unusable) {
            throw new AssertionError(unusable);
        }
    }

    @AfterEach
    void closePort() {
        ports.forEach(TlsPort::close);
    }

    @Override
    SocketFactory sockets() {
        return AUTHORITY.client(null).getSocketFactory();
    }
}
