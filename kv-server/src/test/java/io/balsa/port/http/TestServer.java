package io.balsa.port.http;

import io.balsa.node.DiskUsage;
import io.balsa.node.LeaderTransfer;
import io.balsa.node.Observer;
import io.balsa.node.SpaceAlarm;
import io.balsa.node.SpaceGuard;
import io.balsa.port.http.cluster.MemberProbe;
import io.balsa.port.http.cluster.StartupReplay;
import io.balsa.port.http.server.HttpConfig;
import io.balsa.port.http.server.HttpServer;
import io.balsa.port.http.server.Route;
import io.balsa.port.http.support.ClusterView;
import io.balsa.port.http.support.LocalSettings;
import io.balsa.raft.NodeId;
import io.balsa.report.audit.AuditLog;
import io.balsa.report.health.Location;
import io.balsa.report.health.Vitals;
import io.balsa.report.metrics.Metrics;
import io.balsa.report.metrics.StoreSizes;
import io.balsa.report.metrics.StoreView;
import io.balsa.tls.TlsPort;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The real HTTP server on a free port, backed by an {@link InProcessNode}. Every response is validated against the
 * OpenAPI document. As a JUnit extension, it is shared by the tests of a class, and calls {@link #heal} after each.
 */
public final class TestServer implements AutoCloseable, AfterEachCallback, AfterAllCallback {
    public static final String OTHER_URL = "http://127.0.0.1:9";

    private static final ObjectMapper JSON = new ObjectMapper();

    /** The permission that each route declares. */
    public final Map<String, Route.Permission> permissions = new ConcurrentHashMap<>();

    final Vertx vertx;
    public final InProcessNode node = new InProcessNode();
    public final Metrics metrics = new Metrics();
    public final OpenApiDocument document = new OpenApiDocument();
    public final AtomicLong turnAgeMillis = new AtomicLong();
    volatile boolean isOpeningPort;
    public volatile Vitals vitals = Vitals.INITIAL;

    public final Path auditFile = newAuditFile();

    public final AuditLog audit = new AuditLog(auditFile, "n1", Path.of(""));
    public final HttpServer api;
    public final int port;

    /** Supplies the results of leadership transfers. */
    volatile Supplier<LeaderTransfer.Result> transfer = TestServer::noTarget;

    /** The result of probing a new member's address. */
    volatile MemberProbe.Result probeResult = new MemberProbe.Result.Found("d4");

    volatile @Nullable NodeId transferTarget;
    /** The peer that has reported this server's removal, or null. */
    public volatile @Nullable NodeId removedBy;

    public volatile String clusterUuid = "3f2b8c1e-7a54-4d09-9e61-0c5d2a7b4f18";

    public volatile @Nullable SpaceAlarm spaceAlarm;
    public volatile @Nullable String otherUrl = OTHER_URL;
    public final TestJournals journals = new TestJournals();
    public final FakePeers peers = new FakePeers(node);

    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(10))
            .build();

    public TestServer(HttpConfig config, int instances) {
        this(config, instances, true);
    }

    /** @param nativeSockets whether to use Netty's native transport, as in production, instead of NIO */
    TestServer(HttpConfig config, int instances, boolean nativeSockets) {
        this(config, instances, nativeSockets, null);
    }

    /** @param tls the TLS settings, or null for plain HTTP */
    TestServer(HttpConfig config, int instances, boolean nativeSockets, @Nullable TlsPort tls) {
        this(
                Vertx.vertx(new VertxOptions()
                        .setPreferNativeTransport(nativeSockets)
                        .setEventLoopPoolSize(2)),
                config,
                instances,
                tls);
    }

    /** Takes ownership of {@code vertx}. */
    TestServer(Vertx vertx, HttpConfig config, int instances, @Nullable TlsPort tls) {
        this.vertx = vertx;
        metrics.raft().node(node::status);
        Api service = new Api(
                new ClusterView(
                        () -> "4f1d",
                        () -> clusterUuid,
                        new SpaceGuard(node, () -> spaceAlarm, Observer.NONE),
                        id -> id.equals(InProcessNode.OTHER) ? otherUrl : null,
                        () -> removedBy,
                        () -> null,
                        () -> vitals),
                new LocalSettings(
                        "d1",
                        false,
                        false,
                        () -> -1,
                        () -> null,
                        null,
                        Location.UNKNOWN,
                        Map.of(),
                        () -> 0,
                        HttpConfig.CONNECTIONS_DEFAULT),
                new StoreView(
                                () -> new StoreSizes(4096, 8192, 1, 2048, 1 << 30, 4096, DiskUsage.UNKNOWN),
                                () -> spaceAlarm)
                        .withQuotaBytes(4L << 30)
                        .withMinFreeBytes(64L << 20),
                (target, timeoutMillis, reply) -> {
                    transferTarget = target;
                    reply.accept(transfer.get());
                },
                (id, address, timeoutMillis, reply) -> reply.accept(probeResult),
                turnAgeMillis::get,
                new StartupReplay(node.status()),
                () -> isOpeningPort,
                journals,
                peers,
                metrics,
                node.watches,
                node.lockHistory,
                new TestBackups(),
                "0.1.0-test");
        api = new HttpServer(config, metrics, routes -> {
            service.register(routes);
            permissions.putAll(routes.permissions());
        });
        api.useAuditLog(audit);
        if (tls != null) {
            api.useTls(tls);
        }
        port = resultOf(api.start(vertx, instances));
    }

    public TestServer() {
        this(HttpConfig.localhost(0), 2);
    }

    private static Path newAuditFile() {
        try {
            Path file = Files.createTempFile("audit", ".log");
            file.toFile().deleteOnExit();
            return file;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static LeaderTransfer.Result noTarget() {
        return new LeaderTransfer.Result.NoTarget("there is no other server");
    }

    /** Clears the injected failures and scripted results, but keeps the stored data. */
    public void heal() {
        node.heal();
        spaceAlarm = null;
        turnAgeMillis.set(0);
        otherUrl = OTHER_URL;
        transfer = TestServer::noTarget;
        probeResult = new MemberProbe.Result.Found("d4");
        transferTarget = null;
        journals.clear();
        peers.clear();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        heal();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        close();
    }

    public static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** An HTTP response, with header names in lower case. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Response(int status, Map<String, List<String>> headers, byte[] body) {
        public String header(String name) {
            return String.join("|", headers.getOrDefault(name, List.of()));
        }

        public String text() {
            return new String(body, StandardCharsets.UTF_8);
        }

        public JsonNode json() {
            try {
                return JSON.readTree(body);
            } catch (JacksonException notJson) {
                throw new AssertionError(text(), notJson);
            }
        }

        public String code() {
            return json().path("code").asString();
        }
    }

    public Response get(String target, String... headers) {
        return send("GET", target, null, headers);
    }

    public Response put(String target, String value, String... headers) {
        return send("PUT", target, utf8(value), headers);
    }

    public Response delete(String target, String... headers) {
        return send("DELETE", target, null, headers);
    }

    public Response send(String method, String target, byte @Nullable [] body, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + target))
                .timeout(Duration.ofSeconds(20))
                .method(
                        method,
                        body == null
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofByteArray(body));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return checked(method, target, send(request.build()));
    }

    private HttpResponse<byte[]> send(HttpRequest request) {
        try {
            return client.send(request, HttpResponse.BodyHandlers.ofByteArray());
        } catch (IOException failed) {
            throw new AssertionError(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new AssertionError(interrupted);
        }
    }

    private Response checked(String method, String target, HttpResponse<byte[]> response) {
        Response result = new Response(response.statusCode(), response.headers().map(), response.body());
        document.check(method, template(target), result.status(), result.headers(), result.body());
        return result;
    }

    /** Returns the OpenAPI path template that matches a request target. */
    static String template(String target) {
        int question = target.indexOf('?');
        String path = question < 0 ? target : target.substring(0, question);
        if (path.startsWith("/v1/cluster/members/")) {
            return path.endsWith("/promote") ? "/v1/cluster/members/{id}/promote" : "/v1/cluster/members/{id}";
        }
        if (path.startsWith("/v1/leases/")) {
            return path.endsWith("/keepalive") ? "/v1/leases/{id}/keepalive" : "/v1/leases/{id}";
        }
        for (String named : List.of("/v1/locks/", "/v1/roles/", "/v1/users/")) {
            if (path.startsWith(named)) {
                return named + (path.endsWith("/tokens") ? "{name}/tokens" : "{name}");
            }
        }
        if (path.startsWith("/v1/tokens/")) {
            return "/v1/tokens/{id}";
        }
        if (path.startsWith("/v1/versions/")) {
            return "/v1/versions/{key}";
        }
        if (path.startsWith("/ui/")) {
            return "/ui/{file}";
        }
        return path.startsWith("/v1/kv/")
                ? "/v1/kv/{key}"
                : path.startsWith("/v1/cluster/elections/") ? "/v1/cluster/elections/{term}" : path;
    }

    @Override
    public void close() {
        resultOf(vertx.close());
        node.close();
        metrics.close();
    }

    private static <T> T resultOf(Future<T> future) {
        return future.toCompletionStage()
                .toCompletableFuture()
                .orTimeout(20, TimeUnit.SECONDS)
                .join();
    }
}
