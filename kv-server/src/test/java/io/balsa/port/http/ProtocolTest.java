package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.Refusal;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** HTTP as not every client speaks it, but proxies, caches and libraries do. */
class ProtocolTest {
    private static final String HOST = "Host: h\r\n";

    @RegisterExtension
    private static final TestServer server = new TestServer();

    private static String ask(String bytes) throws IOException {
        try (RawConnection wire = new RawConnection(server.port)) {
            return wire.send(bytes).readResponse();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://h", "HTTP://other:8081", "https://h", "http://user@h"})
    void absoluteFormRequestTargetIsAccepted(String site) throws IOException {
        assertThat(ask("PUT " + site + "/v1/kv/url%2F1?prev HTTP/1.1\r\n" + HOST + "Content-Length: 1\r\n\r\nx"))
                .startsWith("HTTP/1.1 20")
                .contains("\"key\":\"url/1\"");
        assertThat(ask("GET " + site + "/v1/kv?key=url/1 HTTP/1.1\r\n" + HOST + "\r\n"))
                .startsWith("HTTP/1.1 200 ");
        for (String rest : new String[] {"", "?x=1", "/"}) {
            assertThat(ask("GET " + site + rest + " HTTP/1.1\r\n" + HOST + "\r\n"))
                    .startsWith(rest.startsWith("?") ? "HTTP/1.1 400 " : "HTTP/1.1 302 ");
        }
    }

    @Test
    void redirectOfAnAbsoluteFormTargetUsesTheLeadersUrl() throws IOException {
        server.node.refuse(Refusal.NOT_LEADER, InProcessNode.OTHER);
        assertThat(ask("DELETE http://h:1/v1/kv/a HTTP/1.1\r\n" + HOST + "\r\n"))
                .containsIgnoringCase("location: " + TestServer.OTHER_URL + "/v1/kv/a\r\n");
    }

    @Test
    void higherHttp1MinorVersionIsServedAsHttp11() throws IOException {
        try (RawConnection wire = new RawConnection(server.port)) {
            for (int i = 0; i < 2; i++) { // The connection stays.
                assertThat(wire.send("GET /v1/limits HTTP/1.2\r\n" + HOST + "\r\n")
                                .readResponse())
                        .startsWith("HTTP/1.1 200 ");
            }
        }
        assertThat(ask("GET /v1/limits HTTP/1.2\r\n\r\n")).startsWith("HTTP/1.1 400 ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"HTTP/2.0", "HTTP/3.0", "HTTP/0.9"})
    void otherHttpMajorVersionGets505(String version) throws IOException {
        try (RawConnection wire = new RawConnection(server.port)) {
            assertThat(wire.send("GET /v1/limits " + version + "\r\n" + HOST + "\r\n")
                            .readResponse())
                    .startsWith("HTTP/1.1 505 ")
                    .contains("\"code\":\"version_not_supported\"", version);
            assertThat(wire.isClosedByServer()).isTrue();
        }
    }

    @Test
    void http10ClientNeverGets100Continue() throws IOException {
        try (RawConnection wire = new RawConnection(server.port)) {
            wire.send("PUT /v1/kv/old HTTP/1.0\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\nx");
            assertThat(wire.readResponse()).startsWith("HTTP/1.0 201 ");
        }
    }

    @Test
    void expectContinueAtAFollowerIsRedirectedBeforeTheBodyIsSent() throws IOException {
        server.node.refuse(Refusal.NOT_LEADER, InProcessNode.OTHER);
        String expects = HOST + "Expect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n";
        for (String line : new String[] {"PUT /v1/kv/pipe", "POST /v1/cluster/members", "POST /v1/cluster/leader"}) {
            try (RawConnection wire = new RawConnection(server.port)) {
                String answer = wire.send(line + " HTTP/1.1\r\n" + expects).readResponse();
                assertThat(answer)
                        .startsWith("HTTP/1.1 307 ")
                        .containsIgnoringCase("location: " + TestServer.OTHER_URL + line.substring(line.indexOf('/')))
                        .containsIgnoringCase("connection: close");
            }
        }
        // It may have nothing but reads, which this server does.
        assertThat(ask("POST /v1/batch HTTP/1.1\r\n" + expects)).startsWith("HTTP/1.1 100 ");
        server.otherUrl = null;
        assertThat(ask("PUT /v1/kv/pipe HTTP/1.1\r\n" + expects)).startsWith("HTTP/1.1 100 ");
    }

    @Test
    void putWithContentRangeIsRejected() throws IOException {
        server.put("/v1/kv/part", "whole");
        assertThat(ask("PUT /v1/kv/part HTTP/1.1\r\n" + HOST
                        + "Content-Range: bytes 3-4/5\r\nContent-Length: 2\r\n\r\nle"))
                .startsWith("HTTP/1.1 400 ")
                .contains("Content-Range");
        assertThat(server.get("/v1/kv/part?raw").text()).isEqualTo("whole");
    }

    @Test
    void responsesHaveADateHeader() throws IOException {
        for (String request : new String[] {
            "PUT /v1/kv/date HTTP/1.1\r\n" + HOST + "Content-Length: 1\r\n\r\nx",
            "GET /v1/kv/date HTTP/1.1\r\n" + HOST + "\r\n",
            "GET /v1/kv/none HTTP/1.1\r\n" + HOST + "\r\n",
            "GET /livez HTTP/1.0\r\n\r\n"
        }) {
            String answer = ask(request);
            assertThat(answer)
                    .containsPattern(
                            "\r\nDate: [A-Z][a-z]{2}, \\d\\d [A-Z][a-z]{2} \\d{4} \\d\\d:\\d\\d:\\d\\d GMT\r\n");
            int at = answer.indexOf("Date: ") + 6;
            Instant date = ZonedDateTime.parse(
                            answer.substring(at, answer.indexOf('\r', at)), DateTimeFormatter.RFC_1123_DATE_TIME)
                    .toInstant();
            assertThat(Duration.between(date, Instant.now()).toSeconds()).isBetween(0L, 60L);
        }
    }

    @Test
    void cacheControlPreventsServingCachedResponses() {
        server.put("/v1/kv/fresh", "x");
        for (String target :
                new String[] {"/v1/kv/fresh", "/v1/kv/fresh?raw", "/v1/kv?prefix=f", "/v1/status", "/livez"}) {
            assertThat(server.get(target).header("cache-control")).as(target).isEqualTo("no-cache");
            assertThat(server.send("HEAD", target, null).header("cache-control"))
                    .as(target)
                    .isEqualTo("no-cache");
        }
        server.turnAgeMillis.set(60_000);
        for (String target : new String[] {"/v1/kv/missing", "/v1/kv/fresh?x", "/nowhere", "/livez"}) {
            assertThat(server.get(target).header("cache-control")).as(target).isEqualTo("no-store");
        }
    }

    @Test
    void hashSignAndSemicolonStayPartOfAKey() throws IOException {
        for (String target : new String[] {"/v1/kv/a#b;c=d", "/v1/kv?key=a#b;c=d"}) {
            assertThat(ask("PUT " + target + " HTTP/1.1\r\n" + HOST + "Content-Length: 1\r\n\r\nx"))
                    .contains("\"key\":\"a#b;c=d\"");
        }
    }

    @Test
    void http10ClientGetsAStreamWithoutChunksAndIsToldThatItEndsTheConnection() throws IOException {
        assertThat(ask("GET /v1/watch?prefix=old HTTP/1.0\r\nConnection: keep-alive\r\n\r\n"))
                .startsWith("HTTP/1.0 200 ")
                .containsIgnoringCase("connection: close")
                .doesNotContainIgnoringCase("chunked");
    }

    /** Half of all senders write a blank so, the others a plus. */
    @Test
    void unescapedPlusSignInAQueryStringIsRejected() {
        server.put("/v1/kv/my%20app/x", "blank");
        server.put("/v1/kv/my+app/x", "plus");
        long before = server.node.writes();
        for (String query : new String[] {"key=my+app%2Fx", "prefix=my+app%2F", "start=my+&end=my%2Bz"}) {
            assertThat(server.delete("/v1/kv?" + query).json().path("detail").asString())
                    .as(query)
                    .contains("%20 for a space or %2B for a plus");
            assertThat(server.get("/v1/kv?" + query).status()).isEqualTo(400);
        }
        assertThat(server.put("/v1/kv?key=my+app", "x").status()).isEqualTo(400);
        assertThat(server.node.writes()).isEqualTo(before);
        assertThat(server.get("/v1/kv?raw&key=my%20app/x").text()).isEqualTo("blank");
        assertThat(server.get("/v1/kv?raw&key=my%2Bapp/x").text()).isEqualTo("plus");
        // A library may add a parameter of its own spelling to a URL.
        assertThat(server.get("/v1/kv?start=a%20b&end=c+d").status()).isEqualTo(400);
    }

    @Test
    void quotedAndUnquotedIdempotencyKeysAreEquivalent() {
        TestServer.Response first = server.put("/v1/kv/quoted", "1", "Idempotency-Key", "K \"1\"");
        server.put("/v1/kv/quoted", "2");
        TestServer.Response retry = server.put("/v1/kv/quoted", "1", "Idempotency-Key", "\"K \\\"1\\\"\"");
        assertThat(retry.json()).isEqualTo(first.json());
        assertThat(server.get("/v1/kv/quoted?raw").text()).isEqualTo("2");
        String longest = "k".repeat(128);
        assertThat(server.put("/v1/kv/quoted", "3", "Idempotency-Key", "\"" + longest + "\"")
                        .status())
                .isEqualTo(200);
        assertThat(server.put("/v1/kv/quoted", "4", "Idempotency-Key", longest).status())
                .isEqualTo(422);
        assertThat(server.put("/v1/kv/quoted", "5", "Idempotency-Key", "\"\"").status())
                .isEqualTo(400);
        // No such string: taken as it came.
        for (String odd : new String[] {"\"", "\"a", "\"a\"b\"", "\"a\\\"", "\"a\\b\""}) {
            assertThat(server.put("/v1/kv/quoted", odd, "Idempotency-Key", odd).status())
                    .as(odd)
                    .isEqualTo(200);
        }
    }
}
