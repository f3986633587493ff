package io.balsa.proxies;

import static io.balsa.testkit.LocalNode.WAIT_MAX;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.balsa.client.BalsaClient;
import io.balsa.client.Held;
import io.balsa.port.http.RawConnection;
import io.balsa.proxies.ProxyProcess.Setup;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The files in {@code deploy/examples/proxies}, used by a plain HTTP client that follows no redirects. */
@Tag("on-demand")
final class ShippedConfigurationsTest {
    @TempDir
    Path directory;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    static List<Setup> shipped() {
        return List.of(Setup.SHIPPED_NGINX, Setup.SHIPPED_HAPROXY);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    @ParameterizedTest
    @MethodSource("shipped")
    void everyServerAcceptsWritesAndADeadOneIsAvoided(Setup setup) throws Exception {
        LocalNode[] nodes = {node("n1"), node("n2"), node("n3")};
        for (LocalNode node : nodes) {
            node.start(LocalNode.peers(nodes));
        }
        Stream.of(nodes).forEach(LocalNode::awaitReady);
        String proxy = proxy(setup, Stream.of(nodes).map(node -> node.http).toList());
        for (int i = 0; i < 6; i++) {
            assertThat(status("PUT", proxy + "/v1/kv/k" + i, "v")).isEqualTo(201);
        }
        String leader = open(nodes[0].client().build()).cluster().leader();
        nodes["n1".equals(leader) ? 1 : 0].kill();
        for (int i = 0; i < 6; i++) {
            assertThat(status("GET", proxy + "/v1/kv/k" + i, "")).isEqualTo(200);
            assertThat(status("POST", proxy + "/v1/kv/queue/", "v")).isEqualTo(201);
        }
    }

    @ParameterizedTest
    @MethodSource("shipped")
    void aFullServerFailsNoRequest(Setup setup) throws Exception {
        LocalNode node = node("n1");
        node.start("--max-connections=1", "--client-idle-s=600");
        node.awaitReady();
        await().atMost(WAIT_MAX)
                .until(() -> !open(new RawConnection(node.httpPort))
                        .send("GET /version HTTP/1.1\r\nHost: h\r\n\r\n")
                        .readResponse()
                        .contains("connection: close"));
        String proxy = proxy(setup, Collections.nCopies(3, node.http));

        HttpRequest watch = request("GET", proxy + "/v1/watch?key=k", "")
                .header("Accept", "text/event-stream")
                .build();
        try (Stream<String> events = http.send(watch, BodyHandlers.ofLines()).body()) {
            assertThat(status("PUT", proxy + "/v1/kv/k", "news")).isEqualTo(201);
            assertThat(status("GET", proxy + "/v1/kv/k", "")).isEqualTo(200);
            assertThat(status("GET", proxy + "/v1/status", "")).isEqualTo(200);
            assertThat(events.anyMatch(line -> line.contains("news"))).isTrue();
        }
    }

    @ParameterizedTest
    @MethodSource("shipped")
    void largeRequestsBrowserPostsAndWatchEventsPass(Setup setup) throws Exception {
        LocalNode node = soleVoter();
        String proxy = proxy(setup, Collections.nCopies(3, node.http));
        String path = "/v1/kv/a%2F%2F" + "%FF".repeat(4093);
        String value = "v".repeat(1 << 20);
        assertThat(status("PUT", proxy + path, value)).isEqualTo(201);
        assertThat(send(request("GET", node.url + path + "?raw", "")).join().body())
                .hasSameSizeAs(value);
        String range = "/v1/kv?start=" + "%FE".repeat(4096) + "&end=" + "%FF".repeat(4096);
        assertThat(status("GET", proxy + range, "")).isEqualTo(200);
        String batch = "{\"operations\":[{\"op\":\"put\",\"key\":\"k\",\"value\":\"" + value + "\"}]}";
        assertThat(status("POST", proxy + "/v1/batch", batch)).isEqualTo(200);

        HttpRequest watch =
                request("GET", proxy + "/v1/watch?prefix=watched/", "").build();
        try (Stream<String> events = http.send(watch, BodyHandlers.ofLines()).body()) {
            HttpRequest.Builder post =
                    request("POST", proxy + "/v1/kv/watched/", "news").header("Origin", proxy);
            assertThat(send(post).join().statusCode()).isEqualTo(201);
            assertThat(CompletableFuture.supplyAsync(() -> events.anyMatch(line -> line.contains("news"))))
                    .succeedsWithin(Duration.ofSeconds(10))
                    .isEqualTo(true);
        }
    }

    /** Tests both proxies at once, because it takes a minute. */
    @Test
    void theLongestLockWaitGetsTheServersResponse() throws Exception {
        LocalNode node = soleVoter();
        Held held = open(node.client().build()).lock("job").acquire(WAIT_MAX);
        List<CompletableFuture<HttpResponse<String>>> waits = new ArrayList<>();
        for (Setup setup : shipped()) {
            waits.add(awaitLock(proxy(setup, Collections.nCopies(3, node.http)), held));
        }
        assertThat(waits).allSatisfy(wait -> assertThat(wait.join().body()).contains("lock_held"));
    }

    @ParameterizedTest
    @MethodSource("shipped")
    void aWaiterThatDisconnectsLeavesTheQueue(Setup setup) throws Exception {
        LocalNode node = soleVoter();
        BalsaClient client = open(node.client().build());
        var wait = awaitLock(
                proxy(setup, Collections.nCopies(3, node.http)),
                client.lock("job").acquire(WAIT_MAX));
        await().atMost(WAIT_MAX)
                .until(() -> client.lock("job").info().orElseThrow().queue().size() == 1);
        wait.cancel(true);
        await().atMost(Duration.ofSeconds(30))
                .until(() -> client.lock("job").info().orElseThrow().queue().isEmpty());
    }

    @ParameterizedTest
    @MethodSource("shipped")
    void aWriteWithoutAResponseIsNotRepeated(Setup setup) throws Exception {
        List<String> received = new CopyOnWriteArrayList<>();
        HttpServer dying = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        dying.createContext("/", exchange -> {
            if (exchange.getRequestURI().getPath().equals("/readyz")) {
                exchange.sendResponseHeaders(200, -1);
            } else {
                received.add(exchange.getRequestMethod());
            }
            exchange.close();
        });
        dying.start();
        opened.push(() -> dying.stop(0));
        List<String> servers =
                Collections.nCopies(3, "127.0.0.1:" + dying.getAddress().getPort());
        List<String> methods = List.of("PUT", "DELETE", "POST");
        for (String method : methods) {
            assertThat(status(method, proxy(setup, servers) + "/v1/kv/k", "")).isEqualTo(502);
        }
        assertThat(received).isEqualTo(methods);
    }

    @Test
    void haproxyAvoidsAServerThatIsNotReady() throws Exception {
        LocalNode ready = soleVoter();
        LocalNode joining = node("n2");
        joining.start("--join");
        String proxy = proxy(Setup.SHIPPED_HAPROXY, List.of(joining.http, ready.http, ready.http));
        await().atMost(Duration.ofSeconds(30))
                .until(() -> IntStream.range(0, 6).allMatch(i -> status("GET", proxy + "/readyz", "") == 200));
    }

    private <T extends AutoCloseable> T open(T resource) {
        opened.push(resource);
        return resource;
    }

    private LocalNode node(String id) throws IOException {
        return open(new LocalNode(directory, id));
    }

    private LocalNode soleVoter() throws IOException, InterruptedException {
        LocalNode node = node("n1");
        node.start(LocalNode.SOLE_VOTER);
        node.awaitReady();
        return node;
    }

    private String proxy(Setup setup, List<String> servers) throws IOException {
        return open(new ProxyProcess(setup, directory, servers)).url();
    }

    private CompletableFuture<HttpResponse<String>> awaitLock(String proxy, Held held) {
        return send(request("POST", proxy + "/v1/locks/" + held.name() + "?wait=60s", "{\"ttl\":\"5m\"}"));
    }

    private int status(String method, String url, String body) {
        return send(request(method, url, body)).join().statusCode();
    }

    private CompletableFuture<HttpResponse<String>> send(HttpRequest.Builder request) {
        return http.sendAsync(request.build(), BodyHandlers.ofString());
    }

    private static HttpRequest.Builder request(String method, String url, String body) {
        return HttpRequest.newBuilder(URI.create(url)).timeout(WAIT_MAX).method(method, BodyPublishers.ofString(body));
    }
}
