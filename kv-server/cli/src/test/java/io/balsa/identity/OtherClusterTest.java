package io.balsa.identity;

import static io.balsa.identity.Servers.WAIT_MAX;
import static io.balsa.identity.Servers.eventually;
import static io.balsa.identity.Servers.restore;
import static io.balsa.identity.Servers.send;
import static io.balsa.identity.Servers.start;
import static io.balsa.identity.Servers.succeed;
import static io.balsa.identity.Servers.uuid;
import static io.balsa.identity.Servers.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CachedPrefix;
import io.balsa.client.CallOption;
import io.balsa.client.Changes;
import io.balsa.client.FenceLostException;
import io.balsa.client.Held;
import io.balsa.client.KeyValue;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.client.WatchListener;
import io.balsa.client.Watched;
import io.balsa.process.Ports;
import io.balsa.process.TcpProxy;
import io.balsa.testkit.KvHttp;
import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Lets a client meet another cluster in every way, with a write, a lock, a watch and a cache. The client reaches its
 * own cluster through a tunnel. Both clusters have the same name and, except after a restore, the same fencing tokens.
 */
@Timeout(600)
final class OtherClusterTest {
    private static final String KEY = "app/key";

    /** For calls that may have no server to succeed at. */
    private static final CallOption BRIEFLY = CallOption.deadline(Duration.ofSeconds(1));

    enum Way {
        REDIRECT,
        DISCOVERY,
        REUSED_ADDRESS,
        REBUILD,
        RESTORE;

        boolean isReplacement() {
            return this == REBUILD || this == RESTORE;
        }
    }

    @TempDir
    Path directory;

    @RegisterExtension
    private final Servers servers = new Servers();

    private final List<AutoCloseable> routes = new ArrayList<>();
    private final Queue<String> warnings = new ConcurrentLinkedQueue<>();
    private final Logger log = Logger.getLogger(BalsaClient.class.getName());
    private int port;
    private int secondPort;
    private LocalNode home;
    private LocalNode other;

    /** Records the values that a watch delivers, and its other events. */
    private static final class Events implements WatchListener {
        final Queue<String> seen = new ConcurrentLinkedQueue<>();

        @Override
        public void changed(Changes changes) {
            changes.changes()
                    .forEach(change -> seen.add(change.now().orElseThrow().valueText()));
        }

        @Override
        public void reset(long revision) {
            seen.add("reset");
        }
    }

    @BeforeEach
    void createServers() throws IOException {
        port = Ports.free();
        secondPort = Ports.free();
        home = servers.create(directory.resolve("home"), "n1");
        other = servers.create(directory.resolve("other"), "n1");
        log.setFilter(record -> warnings.add(record.getMessage()));
    }

    @AfterEach
    void close() throws Exception {
        log.setFilter(null);
        closeRoutes();
    }

    private void closeRoutes() throws Exception {
        for (AutoCloseable route : routes) {
            route.close();
        }
        routes.clear();
    }

    private TcpProxy tunnel(int from, LocalNode to) {
        TcpProxy tunnel = await().pollDelay(Duration.ZERO)
                .atMost(WAIT_MAX)
                .ignoreExceptions()
                .until(() -> new TcpProxy(from, to.httpPort), opened -> true);
        routes.add(tunnel);
        return tunnel;
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    private BalsaClient connect(Way way) throws Exception {
        start(home, "--advertise-http=" + (way == Way.DISCOVERY ? other.url : url(port)));
        if (way != Way.RESTORE) {
            start(other);
            fillOther();
        }
        tunnel(port, home);
        return home.client().endpoints(url(port), url(secondPort)).build();
    }

    private void fillOther() {
        succeed(other, "POST /v1/locks/lock", "{\"ttl\":\"1h\"}");
        for (int i = 0; i < 5; i++) {
            succeed(other, "PUT /v1/kv/" + KEY, "other");
        }
    }

    /** Makes the other cluster the next one that the client finds. */
    private void meet(BalsaClient client, Way way) throws Exception {
        if (way == Way.DISCOVERY) {
            KvHttp http = new KvHttp();
            eventually(() -> assertThat(
                            http.read(URI.create(other.url), "/metrics").body())
                    .containsPattern("_count\\{.*\"/version\".*} [1-9]"));
        }
        closeRoutes();
        // Use up the closed connections, on which a write would have an unknown outcome.
        assertThatThrownBy(() -> client.status(url(port), CallOption.deadline(Duration.ofMillis(200))))
                .isInstanceOf(BalsaException.class);
        switch (way) {
            case REDIRECT -> redirectToOther();
            case DISCOVERY -> {}
            case REUSED_ADDRESS -> {
                tunnel(secondPort, home);
                tunnel(port, other);
            }
            case REBUILD -> {
                home.kill();
                tunnel(port, other);
            }
            case RESTORE -> {
                restore(home);
                other = home;
                start(other, "--advertise-http=" + url(port));
                fillOther();
                tunnel(port, other);
            }
        }
    }

    /** Stands in for a follower whose leader advertises the other cluster's address. */
    private void redirectToOther() throws IOException {
        HttpServer follower = HttpServer.create();
        eventually(() -> follower.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0));
        follower.createContext("/", request -> {
            request.getResponseHeaders().add("Location", other.url + request.getRequestURI());
            request.sendResponseHeaders(307, -1);
            request.close();
        });
        follower.start();
        routes.add(() -> follower.stop(0));
    }

    /** Lets the client try the servers that it finds, and then makes its own cluster reachable again. */
    private void searchAndReturn(BalsaClient client, Way way) {
        var _ = catchThrowable(() -> client.put("search", "", BRIEFLY));
        if (way != Way.REUSED_ADDRESS) {
            tunnel(secondPort, home);
        }
        succeed(home, "PUT /v1/kv/" + KEY, "back");
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void writeStaysInItsClusterOrFollowsWithAWarning(Way way) throws Exception {
        try (BalsaClient client = connect(way)) {
            client.put(KEY, "home");
            meet(client, way);

            if (way.isReplacement()) {
                client.put(KEY, "new", CallOption.exactlyOnce());
                assertThat(value(other, KEY)).isEqualTo("new");
                assertThat(warnings).anyMatch(warning -> warning.contains("was replaced"));
            } else {
                searchAndReturn(client, way);
                assertThat(send(other, "GET /v1/kv/search", "").status()).isEqualTo(404);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void lockNeverActsOnTheOtherClustersHolder(Way way) throws Exception {
        try (BalsaClient client = connect(way);
                Held held = client.lock("lock").ttl(Duration.ofHours(1)).acquire(WAIT_MAX)) {
            meet(client, way);

            if (way.isReplacement()) {
                assertThatThrownBy(() -> client.put(KEY, "fenced", CallOption.fence(held)))
                        .isInstanceOf(FenceLostException.class);
                assertThat(held.lost()).succeedsWithin(WAIT_MAX);
            } else {
                var _ = catchThrowable(() -> client.put(KEY, "fenced", CallOption.fence(held), BRIEFLY));
                searchAndReturn(client, way);
                assertThat(held.isAlive()).isTrue();
            }
        }
        assertThat(value(other, KEY)).isEqualTo("other");
        assertThat(send(other, "GET /v1/locks/lock", "").status()).isEqualTo(200);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void watchDeliversTheOtherClustersChangesOnlyAfterAReset(Way way) throws Exception {
        try (BalsaClient client = connect(way)) {
            client.put(KEY, "home");
            Events events = new Events();
            client.watch(Watched.key(KEY).initial(), events);
            eventually(() -> assertThat(events.seen).contains("home"));
            meet(client, way);

            if (way.isReplacement()) {
                eventually(() -> assertThat(events.seen).containsExactly("home", "reset", "other"));
            } else {
                searchAndReturn(client, way);
                eventually(() -> assertThat(events.seen).contains("back").doesNotContain("other"));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void cacheShowsOneCluster(Way way) throws Exception {
        try (BalsaClient client = connect(way)) {
            for (int i = 0; i < 10; i++) {
                client.put(KEY, "home");
            }
            CachedPrefix cache = client.cached("app/");
            meet(client, way);

            if (!way.isReplacement()) {
                searchAndReturn(client, way);
            }
            eventually(() -> assertThat(cache.get(KEY).map(KeyValue::valueText))
                    .contains(way.isReplacement() ? "other" : "back"));
        }
    }

    @Test
    void writeOfUnknownOutcomeIsNotRepeatedInTheNewCluster() throws Exception {
        try (BalsaClient client = connect(Way.REBUILD)) {
            closeRoutes();
            TcpProxy tunnel = tunnel(port, home);
            Held held = client.lock("lock").ttl(Duration.ofHours(1)).acquire(WAIT_MAX);
            tunnel.cut(TcpProxy.Direction.BACK);
            CompletableFuture<?> write = client.putAsync("once", "v", CallOption.exactlyOnce());
            assertThat(value(home, "once")).isEqualTo("v");

            meet(client, Way.REBUILD);

            assertThatThrownBy(write::join)
                    .cause()
                    .isInstanceOfSatisfying(
                            UnknownOutcomeException.class,
                            unknown -> assertThat(unknown.code()).isEqualTo("cluster_replaced"));
            assertThat(client.get("once")).isEmpty();
            assertThat(held.isAlive()).isFalse();
        }
    }

    @Test
    @Tag("slow")
    void waiterQueuesAgainInTheNewCluster() throws Exception {
        try (BalsaClient client = connect(Way.REBUILD)) {
            Held held = client.lock("queue").ttl(Duration.ofHours(1)).acquire(WAIT_MAX);
            CompletableFuture<Held> waiter = client.lock("queue").acquireAsync(WAIT_MAX);

            meet(client, Way.REBUILD);

            assertThat(held.lost()).succeedsWithin(WAIT_MAX).asString().contains("replaced");
            client.put(KEY, "fenced", CallOption.fence(waiter.join()));
            assertThat(value(other, KEY)).isEqualTo("fenced");
        }
    }

    @Test
    @Tag("slow")
    void endpointsThatDisagreeAreNamed() throws Exception {
        try (BalsaClient client = connect(Way.REUSED_ADDRESS)) {
            client.put(KEY, "home");
            meet(client, Way.REUSED_ADDRESS);

            client.put(KEY, "still home", CallOption.exactlyOnce());

            assertThat(value(home, KEY)).isEqualTo("still home");
            eventually(() -> assertThat(String.join("\n", warnings))
                    .contains(port + " serves " + uuid(other), secondPort + " serves " + uuid(home)));
        }
    }
}
