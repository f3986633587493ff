package io.balsa.cli.files.pull;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/** Forwards reads, but delivers nothing after the initial keys of a watch. */
final class StalledWatchProxy implements AutoCloseable {
    private final HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 16);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    StalledWatchProxy(String target) throws IOException {
        proxy.createContext("/", exchange -> forward(exchange, target));
        proxy.start();
    }

    String url() {
        return "http://127.0.0.1:" + proxy.getAddress().getPort();
    }

    private void forward(HttpExchange exchange, String target) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(target + exchange.getRequestURI()));
        exchange.getRequestHeaders().getOrDefault("Accept", List.of()).forEach(type -> request.header("Accept", type));
        HttpResponse<Stream<String>> response = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofLines())
                .join();
        exchange.sendResponseHeaders(response.statusCode(), 0);
        try (Stream<String> body = response.body()) {
            for (Iterator<String> lines = body.iterator(); lines.hasNext(); ) {
                String line = lines.next();
                exchange.getResponseBody().write((line + "\n").getBytes(UTF_8));
                if (line.contains("\"progress\"")) {
                    exchange.getResponseBody().flush();
                    return;
                }
            }
        }
        exchange.close();
    }

    @Override
    public void close() {
        proxy.stop(0);
    }
}
