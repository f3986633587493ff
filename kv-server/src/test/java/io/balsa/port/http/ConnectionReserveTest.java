package io.balsa.port.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.port.admission.ClientLimits;
import io.balsa.port.admission.ConnectionReserve;
import io.balsa.port.admission.PortLimits;
import io.balsa.port.http.server.HttpConfig;
import io.balsa.port.http.support.RoutePermission;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A server whose two connections are in use. */
final class ConnectionReserveTest {
    private static final String REFUSED = "\"code\":\"too_many_connections\"";

    private final TestServer server = new TestServer(
            new HttpConfig("127.0.0.1", 0, PortLimits.of(1L << 30, 2, 60_000, new ClientLimits(3, 0, 0))), 1);
    private final List<RawConnection> wires = new ArrayList<>();
    private String clusterHeader = "";

    @BeforeEach
    void fill() throws IOException {
        for (int i = 0; i < 2; i++) {
            String response = connect().send(request("GET /v1/kv/a")).readResponse();
            assertThat(response).startsWith("HTTP/1.1 404 ");
            clusterHeader = response.replaceFirst("(?si).*Raft-Cluster(: .*?\r\n).*", "Raft-Cluster$1");
        }
    }

    @AfterEach
    void close() throws IOException {
        for (RawConnection wire : wires) {
            wire.close();
        }
        server.close();
    }

    private RawConnection connect() throws IOException {
        RawConnection wire = new RawConnection(server.port);
        wires.add(wire);
        return wire;
    }

    private static String request(String line, String... headers) {
        return line + " HTTP/1.1\r\nHost: h\r\n" + String.join("", headers) + "\r\n";
    }

    private String ofJavaClient(String line, String... headers) {
        return request(
                line,
                "Connection: keep-alive, balsa-java\r\nKeep-Alive: client=balsa-java\r\n",
                clusterHeader,
                String.join("", headers));
    }

    @Test
    void admittedConnectionsDoNotStopThePortFromAccepting() throws IOException {
        try (TestServer roomy = new TestServer(HttpConfig.localhost(0), 1)) {
            for (int i = 0; i < 600; i++) { // More than the reserve and the connections that await admission.
                RawConnection wire = new RawConnection(roomy.port);
                wires.add(wire);
                assertThat(wire.send(request("GET /livez")).readResponse()).startsWith("HTTP/1.1 200 ");
            }
        }
    }

    private String metrics() {
        return server.metrics.scrape(null).text();
    }

    @Test
    void theJavaClientIsServedOnlyOnTheRoutesOfOperators() throws IOException {
        Set<RoutePermission> ofOperators = EnumSet.of(
                RoutePermission.NOTHING, RoutePermission.VIEW, RoutePermission.BACKUP, RoutePermission.OPERATE);
        assertThat(server.permissions).containsKeys("GET /livez", "GET /v1/watch");
        for (Map.Entry<String, ?> route : server.permissions.entrySet()) {
            RawConnection wire = connect();
            String response = wire.send(ofJavaClient(route.getKey().replaceAll("\\{.*?}", "1")))
                    .readResponse();
            boolean isServed = ofOperators.contains(route.getValue())
                    ? !route.getKey().equals("GET /version")
                    : route.getKey().equals("GET /v1/history");
            assertThat(response.contains(REFUSED)).as(route.getKey()).isEqualTo(!isServed);
            assertThat(response).as(route.getKey()).containsIgnoringCase("connection: close");
        }
    }

    @Test
    void otherClientsAreServedOneRequestOnEveryRoute() throws IOException {
        for (String route : server.permissions.keySet()) {
            String line = route.replaceAll("\\{.*?}", "1");
            for (String request : List.of(
                    request(line),
                    request(line, clusterHeader), // As from Python, Node.js or nginx.
                    ofJavaClient(line).replace("keep-alive, ", ""), // As from HAProxy.
                    ofJavaClient(line).replaceFirst("Keep-Alive: .*\r\n", ""), // nginx may pass Connection on.
                    ofJavaClient(line).replace(clusterHeader, ""))) { // A client's first request.
                assertThat(connect().send(request).readResponse())
                        .as(request)
                        .doesNotContain(REFUSED)
                        .containsIgnoringCase("connection: close");
            }
        }
        assertThat(metrics()).contains("balsa_http_connections 2.0", "balsa_http_connections_refused_total 0.0");
    }

    @Test
    void watchesYieldToProbesAndWrites() throws IOException {
        String watch = request("GET /v1/watch?prefix=w", "Accept: text/event-stream\r\n");
        for (int i = 0; i < ConnectionReserve.SIZE; i++) {
            assertThat(connect().send(watch).readResponse()).startsWith("HTTP/1.1 200 ");
        }
        assertThat(connect().send(request("GET /livez")).readResponse()).startsWith("HTTP/1.1 200 ");
        assertThat(metrics()).contains("balsa_http_connections_refused_total 1.0");
        RawConnection oldest = wires.get(2);
        await().pollInterval(Duration.ofMillis(1)).until(oldest::isClosedByServer);

        String put = request("PUT /v1/kv/a", "Content-Length: 1\r\n") + "x";
        assertThat(connect().send(put).readResponse()).startsWith("HTTP/1.1 201 ");
    }

    @Test
    void refusalNamesTheLimitAndNothingIsApplied() throws IOException {
        RawConnection wire = connect();
        String put = ofJavaClient("PUT /v1/kv/a", "Content-Length: 1\r\n") + "x";
        assertThat(wire.send(put + put).readResponse())
                .startsWith("HTTP/1.1 503 ")
                .contains(REFUSED, "limit of 2 connections", "--max-connections", "\"outcome\":\"not_applied\"");
        assertThat(wire.isClosedByServer()).isTrue();
        assertThat(server.node.writes()).isZero();
        assertThat(metrics())
                .contains(
                        "balsa_http_connections 2.0",
                        "balsa_http_connections_limit 2.0",
                        "balsa_http_connections_refused_total 1.0");
    }

    @Test
    void invalidRequestsAreRefusedLikeOthers() throws IOException {
        for (String line : List.of("GET /v1/kv/a?probe", "GET /unknown", "PATCH /livez")) {
            assertThat(connect().send(ofJavaClient(line)).readResponse()).contains(REFUSED);
        }
    }

    @Test
    void silentClientsDisplaceEachOtherButNeitherProbesNorAdmittedClients() throws IOException {
        server.node.hold();
        RawConnection operator = connect().send(request("DELETE /v1/roles/r"));
        await().until(() -> metrics().contains("balsa_http_in_flight_requests 1.0"));
        RawConnection oldest = connect();
        for (int i = 0; i < ConnectionReserve.SIZE; i++) {
            connect();
        }
        assertThat(connect().send(request("GET /livez")).readResponse()).startsWith("HTTP/1.1 200 ");
        assertThat(oldest.isClosedByServer()).isTrue();
        server.node.release();
        assertThat(operator.readResponse()).startsWith("HTTP/1.1 ").doesNotContain(REFUSED);
        assertThat(wires.get(0).send(request("GET /v1/kv/a")).readResponse()).startsWith("HTTP/1.1 404 ");
    }

    @Test
    void servedConnectionsLeaveTheReserve() throws IOException {
        for (int i = 0; i <= ConnectionReserve.SIZE; i++) {
            try (RawConnection probe = new RawConnection(server.port)) {
                assertThat(probe.send(request("GET /livez")).readResponse()).startsWith("HTTP/1.1 200 ");
            }
        }
    }

    @Test
    void aClosedConnectionMakesRoomForAnother() throws IOException {
        for (int i = 0; i < 3; i++) { // Refused connections do not count toward the limit of their address.
            assertThat(connect().send(ofJavaClient("GET /v1/kv/a")).readResponse())
                    .contains("this server has reached");
        }
        wires.get(0).close();
        await().until(() -> metrics().contains("balsa_http_connections 1.0"));
        assertThat(connect().send(ofJavaClient("GET /v1/kv/a")).readResponse()).startsWith("HTTP/1.1 404 ");
        assertThat(connect().send(ofJavaClient("GET /v1/kv/a")).readResponse()).contains(REFUSED);
    }
}
