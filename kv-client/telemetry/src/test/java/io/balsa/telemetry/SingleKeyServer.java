package io.balsa.telemetry;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A fake server that has the key {@code k}, rejects writes, and records each request's {@code traceparent} header. */
final class SingleKeyServer implements AutoCloseable {
    private static final String FOUND =
            "{\"key\":\"k\",\"value\":\"v\",\"encoding\":\"utf8\",\"version\":1,\"createRevision\":1,\"modRevision\":1}";
    private static final String PRECONDITION_FAILED =
            "{\"status\":412,\"code\":\"precondition_failed\",\"detail\":\"why\",\"retryable\":false,\"outcome\":\"not_applied\"}";

    final List<String> traces = new CopyOnWriteArrayList<>();
    private final HttpServer server;

    SingleKeyServer() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String trace = exchange.getRequestHeaders().getFirst("traceparent");
            traces.add(trace == null ? "none" : trace);
            boolean reads = exchange.getRequestMethod().equals("GET");
            byte[] response = (reads ? FOUND : PRECONDITION_FAILED).getBytes(StandardCharsets.UTF_8);
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(reads ? 200 : 412, response.length);
            exchange.getResponseBody().write(response);
            exchange.close();
        });
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + port();
    }

    int port() {
        return server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
