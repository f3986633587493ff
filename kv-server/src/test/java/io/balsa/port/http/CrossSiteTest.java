package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What pages of other sites can have a browser do. */
class CrossSiteTest {
    private static final String FORM = "Content-Type: text/plain;charset=UTF-8\r\n";
    private static final String STRANGER = "Origin: https://evil.example\r\n";

    @RegisterExtension
    private static final TestServer server = new TestServer();

    private static String post(String headers) throws IOException {
        try (RawConnection wire = new RawConnection(server.port)) {
            return wire.send("POST /v1/kv/q/ HTTP/1.1\r\nHost: h:1\r\nContent-Length: 1\r\n" + headers + "\r\nx")
                    .readResponse();
        }
    }

    private static int keys() {
        return server.get("/v1/kv?prefix=q/").json().path("items").size();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                FORM,
                "content-type: Application/X-WWW-form-urlencoded\r\n",
                "Content-Type: multipart/form-data; boundary=x\r\n",
                "Content-Type: application/csp-report\r\n",
                "Content-Type: text/ping\r\n",
                "Content-Type: application/json-report\r\n",
                "Content-Type: text/plain; application/json\r\n",
                "Content-Type: application/json; a=b, text/plain\r\n",
                "Content-Type: application/json\r\nSec-Fetch-Site: cross-site\r\n",
                FORM + "Sec-Fetch-Site: cross-site\r\n",
                FORM + "Sec-Fetch-Site: same-site\r\n"
            })
    void crossSitePostIsRejectedWith403(String headers) throws IOException {
        int before = keys();
        assertThat(post(STRANGER + headers)).startsWith("HTTP/1.1 403 ").contains("\"code\":\"cross_site\"");
        assertThat(post("Origin: null\r\n" + headers)).startsWith("HTTP/1.1 403 ");
        assertThat(keys()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"Sec-Fetch-Site: cross-site", "Content-Type: application/csp-report", "Content-Type: text/ping"})
    void browserPostWithoutAnOriginIsRejected(String header) throws IOException {
        int before = keys();
        assertThat(post(header + "\r\n")).startsWith("HTTP/1.1 403 ").contains("\"code\":\"cross_site\"");
        assertThat(keys()).isEqualTo(before);
    }

    /** Those with a foreign origin came from a browser extension, or through a proxy that names the server in its own way. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                FORM,
                "Content-Type: application/x-www-form-urlencoded\r\n",
                "Content-Type: application/xml\r\n",
                FORM + "Origin: chrome-extension://tool\r\nSec-Fetch-Site: none\r\n",
                STRANGER + "Content-Type: application/octet-stream\r\n",
                STRANGER + "Content-Type: Application/JSON ; charset=utf-8\r\n",
                FORM + "Origin: http://h:1\r\n",
                FORM + "Origin: https://H:1\r\n",
                FORM + STRANGER + "Sec-Fetch-Site: same-origin\r\n"
            })
    void sameOriginAndNonBrowserWritesAreAccepted(String headers) throws IOException {
        int before = keys();
        assertThat(post(headers)).startsWith("HTTP/1.1 201 ");
        assertThat(keys()).isEqualTo(before + 1);
    }

    @Test
    void corsPreflightIsNeverGranted() throws IOException {
        assertThat(post(STRANGER + "Content-Type: application/json\r\n")).startsWith("HTTP/1.1 201 ");
        try (RawConnection wire = new RawConnection(server.port)) {
            assertThat(wire.send("OPTIONS /v1/kv/q/ HTTP/1.1\r\nHost: h:1\r\n" + STRANGER
                                    + "Access-Control-Request-Method: POST\r\n"
                                    + "Access-Control-Request-Headers: content-type\r\n\r\n")
                            .readResponse())
                    .startsWith("HTTP/1.1 405 ")
                    .doesNotContainIgnoringCase("access-control-allow");
        }
    }
}
