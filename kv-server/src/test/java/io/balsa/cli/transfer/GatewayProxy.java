package io.balsa.cli.transfer;

import com.sun.net.httpserver.HttpServer;
import io.balsa.etcd.EtcdClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Forwards calls to a JSON gateway, and lets a test act before each one. */
final class GatewayProxy implements AutoCloseable {
    /** Returns the JSON of a response or an error, or null to forward the call. */
    interface Hook {
        @Nullable
        String before(String method, String body);
    }

    private final HttpServer proxy = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 16);

    GatewayProxy(EtcdClient server, Hook hook) throws IOException {
        proxy.createContext("/v3/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            String json = hook.before(path.substring("/v3/".length()), body);
            EtcdClient.Reply reply = json == null
                    ? server.post(path, body)
                    : new EtcdClient.Reply(json.contains("\"header\"") ? 200 : 500, json);
            byte[] bytes = reply.body().getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(reply.status(), bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
        proxy.start();
    }

    String url() {
        return "http://127.0.0.1:" + proxy.getAddress().getPort();
    }

    @Override
    public void close() {
        proxy.stop(0);
    }
}
