package io.balsa.tools.compatibility.outages;

import io.balsa.testkit.HttpProxy;
import io.balsa.testkit.ServerProcess;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A proxy in front of each server, which counts requests and connections. It replaces the servers' addresses in responses, so
 * its clients never leave this set of proxies. In place of a killed server, it accepts a connection and closes it at the first
 * request. Thread-safe.
 */
final class Proxies implements AutoCloseable {
    private static final long LATE_MILLIS = 2_000;
    private static final long POLL_MILLIS = 50;

    /** The number of requests, by method and route. */
    final Map<String, Long> requests = new ConcurrentHashMap<>();

    final AtomicLong connections = new AtomicLong();

    private final FaultInjector faults;
    private final Map<ServerProcess, HttpProxy> proxies = new LinkedHashMap<>();

    Proxies(FaultInjector faults) throws IOException {
        this.faults = faults;
        for (ServerProcess server : faults.cluster.servers()) {
            proxies.put(server, new HttpProxy(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), () -> {
                connections.incrementAndGet();
                return (request, client) -> pass(request, client, server);
            }));
        }
    }

    List<String> urls() {
        return proxies.values().stream().map(HttpProxy::url).toList();
    }

    private void pass(HttpProxy.Request request, HttpProxy.Link client, ServerProcess server)
            throws IOException, InterruptedException {
        requests.merge(request.method() + " " + request.path().replaceFirst("^(/v1/[^/]+).*", "$1"), 1L, Long::sum);
        awaitLink(server, client);
        try (HttpProxy.Response response = client.send(server.http().getPort(), withoutTopologyEvents(request))) {
            if (faults.has(Fault.SLOW, server)) {
                TimeUnit.MILLISECONDS.sleep(LATE_MILLIS);
            }
            awaitLink(server, client);
            client.relay(withOwnAddresses(response), () -> awaitLink(server, client));
        }
    }

    /** The addresses in a stream cannot be replaced, because it is relayed in its chunks. */
    private static HttpProxy.Request withoutTopologyEvents(HttpProxy.Request request) {
        List<String> headers = new ArrayList<>(request.headers());
        headers.removeIf(line -> request.path().equals("/v1/watch") && line.startsWith("Raft-Topology:"));
        return new HttpProxy.Request(request.method(), request.target(), headers, request.body());
    }

    private void awaitLink(ServerProcess server, HttpProxy.Link client) throws InterruptedException {
        while (faults.has(Fault.CUT, server)) {
            if (!client.isOpen()) {
                throw new InterruptedException("the client has closed the connection");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    private HttpProxy.Response withOwnAddresses(HttpProxy.Response response) throws IOException {
        List<String> head = new ArrayList<>(response.head());
        head.replaceAll(this::withOwnAddresses);
        if (!response.header("Content-Type").contains("json")
                || response.header("Content-Length").isEmpty()) {
            return new HttpProxy.Response(head, response.body());
        }
        byte[] original = response.body().readNBytes(Integer.parseInt(response.header("Content-Length")));
        byte[] body =
                withOwnAddresses(new String(original, StandardCharsets.UTF_8)).getBytes(StandardCharsets.UTF_8);
        head.replaceAll(line -> line.replaceFirst("(?i)^(Content-Length:).*", "$1 " + body.length));
        return new HttpProxy.Response(head, new ByteArrayInputStream(body));
    }

    private String withOwnAddresses(String text) {
        String replaced = text;
        for (var entry : proxies.entrySet()) {
            replaced = replaced.replace(
                    entry.getKey().http().toString(), entry.getValue().url());
        }
        return replaced;
    }

    void closeConnections(ServerProcess server) {
        Objects.requireNonNull(proxies.get(server)).closeConnections();
    }

    @Override
    public void close() {
        proxies.values().forEach(HttpProxy::close);
    }
}
