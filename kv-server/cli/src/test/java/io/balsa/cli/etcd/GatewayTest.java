package io.balsa.cli.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.sun.net.httpserver.HttpServer;
import io.balsa.client.internal.net.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GatewayTest {
    /** Reads a page from a server that sends the body in chunks, and may drop the connection before the last one. */
    private static GatewayException failure(String body, boolean drops) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
            exchange.getResponseBody().flush();
            if (drops) {
                throw new IOException("dropped");
            }
            exchange.close();
        });
        server.start();
        try {
            String url = "http://127.0.0.1:" + server.getAddress().getPort();
            Gateway gateway = new Gateway(url, TlsFiles.NONE, null, Duration.ZERO);
            return catchThrowableOfType(GatewayException.class, () -> gateway.call("kv/range", _ -> {}, KeyPage::read));
        } finally {
            server.stop(0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"<html>", "{}", "{\"header\":", "{\"kvs\":[{\"key\":\"*\"}]}", "{\"kvs\":[{\"value\":1}]}"})
    void malformedResponseIsNotRetried(String body) throws IOException {
        GatewayException failure = failure(body, false);
        assertThat(failure).hasMessageEndingWith("/v3/kv/range: the response is incomplete, or not from etcd");
        assertThat(failure.isRetryable()).isFalse();
    }

    @Test
    void connectionThatBreaksInsideAResponseIsRetried() throws IOException {
        GatewayException failure = failure("{\"header\":", true);
        assertThat(failure).hasMessageContaining("no response");
        assertThat(failure.isRetryable()).isTrue();
    }
}
