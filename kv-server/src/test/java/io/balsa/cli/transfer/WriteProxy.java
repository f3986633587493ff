package io.balsa.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Forwards the requests of a one-key import, and interferes with its first write. */
final class WriteProxy implements AutoCloseable {
    private final HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 16);
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final AtomicBoolean written = new AtomicBoolean();
    private final String target;
    private final Runnable beforeWrite;
    private final boolean dropResponse;

    WriteProxy(String target, Runnable beforeWrite, boolean dropResponse) throws IOException {
        this.target = target;
        this.beforeWrite = beforeWrite;
        this.dropResponse = dropResponse;
        proxy.createContext("/v1/kv", this::forward); // Other routes return 404, so the client discovers no server.
        proxy.start();
    }

    TransferServer.Result load(String input, String... options) {
        List<String> arguments = new ArrayList<>(List.of("import", "-"));
        arguments.addAll(List.of(options));
        TransferServer.Result result = TransferServer.run(
                "http://127.0.0.1:" + proxy.getAddress().getPort(), input.getBytes(StandardCharsets.UTF_8), arguments);
        assertThat(written).as("the write passed the proxy: %s", result).isTrue();
        return result;
    }

    private void forward(HttpExchange exchange) throws IOException {
        boolean isFirstWrite = exchange.getRequestMethod().equals("POST") && !written.getAndSet(true);
        if (isFirstWrite) {
            beforeWrite.run();
        }
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(target + exchange.getRequestURI()))
                .method(
                        exchange.getRequestMethod(),
                        HttpRequest.BodyPublishers.ofByteArray(
                                exchange.getRequestBody().readAllBytes()));
        for (String name : List.of("If-Match", "If-None-Match")) {
            exchange.getRequestHeaders().getOrDefault(name, List.of()).forEach(value -> request.header(name, value));
        }
        HttpResponse<byte[]> response = http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray())
                .join();
        if (!isFirstWrite || !dropResponse) {
            exchange.sendResponseHeaders(response.statusCode(), response.body().length);
            exchange.getResponseBody().write(response.body());
        }
        exchange.close();
    }

    @Override
    public void close() {
        proxy.stop(0);
    }
}
