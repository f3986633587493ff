package io.balsa.identity;

import static io.balsa.identity.Servers.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.cli.Balsa;
import io.balsa.cli.support.ExitCodes;
import io.balsa.client.BalsaClient;
import io.balsa.client.ListQuery;
import io.balsa.client.NotAppliedException;
import io.balsa.client.RevisionView;
import io.balsa.process.Ports;
import io.balsa.testkit.HttpProxy;
import io.balsa.testkit.LocalNode;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Replaces the cluster behind an address while a job is reading its pages. */
final class ReplacedDuringJobTest {
    /** More than one request can delete. */
    private static final int KEYS = 10_100;

    private static final ListQuery ALL = ListQuery.prefix("k/");

    @TempDir
    Path directory;

    @RegisterExtension
    private final Servers servers = new Servers();

    private final AtomicInteger pagesLeft = new AtomicInteger(1);
    private LocalNode other;
    private HttpProxy address;

    @BeforeEach
    void startClusters() throws Exception {
        LocalNode home = filled("home");
        other = filled("other");
        address = new HttpProxy((request, client) -> {
            boolean isPage = request.method().equals("GET") && request.path().equals("/v1/kv");
            client.forward((pagesLeft.addAndGet(isPage ? -1 : 0) < 0 ? other : home).httpPort, request);
        });
    }

    private LocalNode filled(String name) throws Exception {
        LocalNode node = servers.create(directory.resolve(name), "n1");
        start(node, "--advertise-http=http://127.0.0.1:" + Ports.free());
        try (BalsaClient client = node.client().inFlightMax(KEYS).build()) {
            IntStream.range(0, KEYS)
                    .mapToObj(i -> client.putAsync("k/" + i, name))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        return node;
    }

    @AfterEach
    void close() {
        address.close();
    }

    @Test
    void deleteInStepsLeavesTheOtherClusterAlone() {
        assertFails("del", "--prefix", "k/", "--non-atomic");

        try (BalsaClient client = other.client().build()) {
            assertThat(client.count(ALL).keys()).isEqualTo(KEYS);
        }
    }

    @Test
    @Tag("slow")
    void exportDoesNotMixClusters() {
        assertFails("export", "--prefix", "k/");
    }

    private void assertFails(String... command) {
        String[] arguments = Stream.concat(
                        Stream.of(command), Stream.of("--endpoints=" + address.url(), "--timeout=1m"))
                .toArray(String[]::new);

        LocalNode.Run run = LocalNode.run(Balsa.commandLine(Map.of(), arguments), arguments);

        assertThat(run.output()).contains("was replaced");
        assertThat(run.exit()).isEqualTo(ExitCodes.NOT_APPLIED);
    }

    @Test
    @Tag("slow")
    void listingAndPinnedViewFailAlthoughTheClientFollows() {
        try (BalsaClient client = other.client().endpoints(address.url()).build()) {
            client.history().enable();
            RevisionView view = client.history().pin();

            assertReplaced(() -> client.list(ALL)
                    .forEach(item -> assertThat(item.valueText()).isEqualTo("home")));

            assertReplaced(() -> view.get("k/1"));
            assertThat(client.get("k/1").orElseThrow().valueText()).isEqualTo("other");
        }
    }

    @Test
    @Tag("slow")
    void clientThatMayNotFollowFailsUntilItsClusterReturns() {
        try (BalsaClient client =
                other.client().endpoints(address.url()).followReplacement(false).build()) {
            client.put("key", "home");
            pagesLeft.set(-1);

            assertReplaced(() -> client.put("key", "other"));
            assertReplaced(() -> client.lock("lock").acquire(Servers.WAIT_MAX));
            assertReplaced(() -> client.readWriteLock("lock").acquireRead(Servers.WAIT_MAX));

            pagesLeft.set(1);
            assertThat(client.get("key").orElseThrow().valueText()).isEqualTo("home");
        }
    }

    private static void assertReplaced(Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        NotAppliedException.class,
                        failure -> assertThat(failure.code()).isEqualTo("cluster_replaced"));
    }
}
