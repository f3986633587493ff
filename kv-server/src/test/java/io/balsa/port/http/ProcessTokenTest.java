package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.port.admission.ProcessToken;
import io.balsa.port.admission.ProtectedMode;
import io.balsa.port.admission.auth.Tokens;
import io.balsa.port.http.server.HttpConfig;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests from an address that protected mode does not admit. */
@Timeout(120)
final class ProcessTokenTest {
    private static final String OWN = "Authorization: Bearer " + ProcessToken.VALUE + "\r\n";

    private final TestServer server = new TestServer(HttpConfig.localhost(0), 1);

    @BeforeEach
    void protect() {
        server.api.useProtectedMode(new ProtectedMode((from, to) -> false, null, null, () -> false, () -> true));
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private static String put(RawConnection wire, String headers) throws IOException {
        return wire.send("PUT /v1/kv/k HTTP/1.1\r\nHost: localhost\r\n" + headers + "Content-Length: 1\r\n\r\nx")
                .readResponse();
    }

    @Test
    void tokenAdmitsOnlyTheRequestThatHasIt() throws IOException {
        server.api.acceptProcessToken();
        try (RawConnection wire = new RawConnection(server.port)) {
            assertThat(put(wire, OWN)).startsWith("HTTP/1.1 201 ");
            assertThat(put(wire, "")).startsWith("HTTP/1.1 403 ");
            assertThat(put(wire, "Authorization: Bearer " + Tokens.generate() + "\r\n"))
                    .startsWith("HTTP/1.1 403 ");
        }
    }

    @Test
    void tokenIsWorthlessUnlessTheServerAcceptsIt() throws IOException {
        try (RawConnection wire = new RawConnection(server.port)) {
            assertThat(put(wire, OWN)).startsWith("HTTP/1.1 403 ");
        }
    }

    /** Otherwise a restart, which changes the token, would make a retry apply again. */
    @Test
    void idempotencyKeyBelongsToTheAnonymousCaller() throws IOException {
        server.api.acceptProcessToken();
        server.api.useProtectedMode(ProtectedMode.OFF);
        try (RawConnection wire = new RawConnection(server.port)) {
            assertThat(put(wire, OWN + "Idempotency-Key: once\r\n")).contains("\"version\":1,");
            assertThat(put(wire, "Idempotency-Key: once\r\n")).contains("\"version\":1,");
        }
    }
}
