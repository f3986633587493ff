package io.balsa.identity;

import static io.balsa.identity.Servers.awaitStatus;
import static io.balsa.identity.Servers.grow;
import static io.balsa.identity.Servers.recover;
import static io.balsa.identity.Servers.restore;
import static io.balsa.identity.Servers.send;
import static io.balsa.identity.Servers.start;
import static io.balsa.identity.Servers.succeed;
import static io.balsa.identity.Servers.upgrade;
import static io.balsa.identity.Servers.value;
import static io.balsa.identity.Servers.wipe;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testkit.LocalNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Restarts the member n1 on an empty directory, for every origin, setting and order of starts. */
@Tag("slow")
@Timeout(600)
final class EmptyDirectoryTest {
    private static final String LOCK = "POST /v1/locks/only-one";
    private static final String TTL = "{\"ttl\":\"1h\"}";

    enum Origin {
        FOUNDER,
        JOINED,
        GROWN,
        RESTORED,
        RECOVERED,
        UPGRADED
    }

    enum Setting {
        PEERS,
        JOIN,
        NEITHER
    }

    enum Order {
        BEFORE_PEERS,
        AFTER_PEERS
    }

    @TempDir
    Path directory;

    @RegisterExtension
    private final Servers servers = new Servers();

    private LocalNode n1;
    private LocalNode n2;
    private LocalNode n3;

    @BeforeEach
    void createServers() throws IOException {
        n1 = servers.create(directory, "n1");
        n2 = servers.create(directory, "n2");
        n3 = servers.create(directory, "n3");
    }

    static Stream<Arguments> cases() {
        return Stream.of(Origin.values())
                .flatMap(origin -> Stream.of(Setting.values())
                        .flatMap(setting ->
                                Stream.of(Order.values()).map(order -> Arguments.of(origin, setting, order))));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void memberRejoinsOrStopsServing(Origin origin, Setting setting, Order order) throws Exception {
        form(origin);
        succeed(n2, "PUT /v1/kv/kept", "cluster");
        awaitStatus(n2, LOCK, TTL, 409); // The first attempt acquires it.
        n2.awaitVoters(3);
        n3.awaitVoters(3);
        boolean hasDefaultId =
                succeed(n2, "GET /version", "").field("clusterId").equals("balsa");

        wipe(n1);
        if (order == Order.BEFORE_PEERS) {
            n2.kill();
            n3.kill();
        }
        switch (setting) {
            case PEERS -> start(n1, LocalNode.peers(n1, n2, n3));
            case JOIN -> start(n1, "--join");
            case NEITHER -> start(n1);
        }
        if (order == Order.BEFORE_PEERS) {
            if (setting == Setting.NEITHER) {
                succeed(n1, "PUT /v1/kv/stray", "alone");
            } else {
                assertNotServing();
            }
            start(n2, "--join");
            start(n3, "--join");
        }
        succeed(n2, "PUT /v1/kv/later", "cluster");

        // Only join adopts another cluster ID than the default.
        if (setting == Setting.NEITHER || (setting == Setting.PEERS && !hasDefaultId)) {
            if (setting == Setting.NEITHER) {
                awaitStatus(n1, "GET /v1/kv/kept?consistency=stale", "", 503); // It serves until a peer connects.
                assertNotServing();
                assertOwnDataIsKeptApart(order);
            } else {
                assertNotServing();
            }
            wipe(n1);
            start(n1, "--join");
        }
        assertThat(value(n1, "kept")).isEqualTo("cluster");
        awaitStatus(n1, LOCK, TTL, 409);
        awaitStatus(n1, "GET /v1/kv/stray", "", 404);
    }

    private void form(Origin origin) throws Exception {
        switch (origin) {
            case FOUNDER -> {
                for (LocalNode node : List.of(n1, n2, n3)) {
                    start(node, LocalNode.peers(n1, n2, n3));
                }
                n1.awaitReady();
                return;
            }
            case JOINED -> {
                start(n2);
                grow(n2, n1, n3);
                return;
            }
            case GROWN -> {}
            case RESTORED -> {
                start(n1);
                restore(n1);
            }
            case RECOVERED -> {
                start(n1);
                succeed(n1, "PUT /v1/kv/kept", "old");
                recover(n1);
            }
            case UPGRADED -> upgrade(n1);
        }
        start(n1);
        grow(n1, n2, n3);
    }

    private void assertNotServing() throws Exception {
        awaitStatus(n1, "GET /readyz", "", 503);
        assertThat(send(n1, LOCK + "?timeout=100ms", TTL).status()).isIn(503, 504);
        assertThat(send(n1, "GET /v1/kv/kept?timeout=100ms", "").status()).isIn(503, 504);
    }

    private void assertOwnDataIsKeptApart(Order order) throws Exception {
        n1.stop();
        n1.startUntilLogged("rejected a connection", LocalNode.peers(n1));
        awaitStatus(n1, "GET /v1/kv/stray", "", order == Order.BEFORE_PEERS ? 200 : 404);
        awaitStatus(n1, "GET /v1/kv/later", "", 404);
    }
}
