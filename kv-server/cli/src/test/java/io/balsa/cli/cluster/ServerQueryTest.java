package io.balsa.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.balsa.cli.support.ClientOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

final class ServerQueryTest {
    @Test
    void closedConnectionIsRetriedOnce() throws IOException {
        AtomicInteger requests = new AtomicInteger();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            if (requests.incrementAndGet() == 2) {
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write("{\"id\":\"n1\"}".getBytes(StandardCharsets.UTF_8));
            }
            exchange.close();
        });
        server.start();
        String url = "http://127.0.0.1:" + server.getAddress().getPort();
        try (ServerQuery query = new ServerQuery(CommandLine.populateCommand(
                new ClientOptions(), "--endpoints=" + url, "--timeout=1m", "--consistency=STALE", "--output=JSON"))) {
            assertThat(query.get(url, "/v1/status", "id").failure()).isEmpty();
            assertThat(query.get(url, "/v1/status", "id").failure()).contains("may be overloaded");
            assertThat(requests).hasValue(4);
        } finally {
            server.stop(0);
        }
    }
}
