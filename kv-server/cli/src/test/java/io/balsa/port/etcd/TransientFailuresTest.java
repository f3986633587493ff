package io.balsa.port.etcd;

import static io.balsa.port.etcd.Messages.bytes;
import static io.balsa.port.etcd.Messages.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.etcd.proto.LeaseKeepAliveRequest;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.port.watch.Watches;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A passing condition never ends a stream with an error that etcd's clients treat as final. */
final class TransientFailuresTest {
    private static WatchRequest watch(String key) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes(key)))
                .build();
    }

    /** The rule that the Go client and jetcd apply to a watch stream. */
    private static void assertResumable(@Nullable RpcError error) {
        assertThat(error)
                .isNotNull()
                .isNotEqualTo(Errors.NO_LEADER)
                .extracting(RpcError::code)
                .isEqualTo(StatusCode.UNAVAILABLE);
    }

    @Test
    @Tag("slow")
    void watchesOutlastTheLossOfTheQuorum(@TempDir Path directory) throws Exception {
        try (EtcdCluster cluster = new EtcdCluster(directory, 2);
                EtcdClient client = cluster.peer(0).connect();
                var stream = client.open(Methods.WATCH)) {
            stream.send(watch("old"));
            stream.next();
            cluster.peer(1).node().stop();
            await().atMost(EtcdClient.WAIT_MAX)
                    .until(() -> client.call(Methods.STATUS).getLeader() == 0);

            for (String probe : List.of("/livez", "/health?serializable=true", "/readyz?exclude=linearizable_read")) {
                await().pollDelay(Duration.ZERO)
                        .atMost(EtcdClient.WAIT_MAX)
                        .until(() -> client.get(probe).status() == 200);
            }
            assertThat(client.get("/health").status()).isEqualTo(503);
            EtcdClient.Reply ready = client.get("/readyz");
            assertThat(ready.status()).isEqualTo(503);
            assertThat(ready.body()).contains("[-]linearizable_read failed: etcdserver: ");

            stream.send(watch("new"));
            var renewals = client.open(Methods.LEASE_KEEP_ALIVE);
            renewals.send(LeaseKeepAliveRequest.newBuilder().setID(1).build());
            assertResumable(renewals.awaitEnd());
            RpcError login =
                    client.with("hasleader", "true").failure(Methods.AUTHENTICATE, Methods.AUTHENTICATE.request());
            assertResumable(login);
            assertThat(login.message())
                    .as("the Go client gives up on etcd's own texts")
                    .doesNotStartWith("etcdserver");
            var strict = client.with("hasleader", "true").open(Methods.WATCH);
            strict.send(watch("strict"));
            assertThat(strict.awaitEnd()).isEqualTo(Errors.NO_LEADER);

            cluster.start(cluster.peer(1));
            assertThat(stream.next().getCreated()).isTrue();
            for (String key : List.of("old", "new")) {
                client.call(Methods.PUT, put(key, "").build());
                assertThat(stream.next().getEvents(0).getKv().getKey()).isEqualTo(bytes(key));
            }
        }
    }

    @Test
    @Tag("slow")
    void aRemovedMemberClosesItsConnections(@TempDir Path directory) throws Exception {
        try (EtcdCluster cluster = new EtcdCluster(directory, 3)) {
            EtcdCluster.Peer leader = cluster.find(true);
            EtcdCluster.Peer removed = cluster.find(false);
            try (EtcdClient client = removed.connect();
                    var stream = client.open(Methods.WATCH)) {
                stream.send(watch("key"));
                stream.next();
                leader.node().balsa("member", "remove", removed.node().id);

                assertResumable(stream.awaitEnd());
                assertResumable(client.failure(Methods.PUT, put("key", "").build()));
            }
        }
    }

    @Test
    @Tag("slow")
    void serverAtItsWatchLimitEndsANewStreamWithARetryableError(@TempDir Path directory) throws Exception {
        try (EtcdCluster cluster = new EtcdCluster(directory, 1);
                EtcdClient client = cluster.peer(0).connect();
                var greedy = client.open(Methods.WATCH)) {
            IntStream.rangeClosed(0, Watches.WATCHES_MAX).forEach(i -> greedy.send(watch("key" + i)));
            for (int i = 0; i < Watches.WATCHES_MAX; i++) {
                assertThat(greedy.next().getCanceled()).isFalse();
            }
            assertThat(greedy.next().getCancelReason())
                    .as("reopening would not help")
                    .contains("at most 10000 watches");

            var other = client.open(Methods.WATCH);
            other.send(watch("other"));
            assertResumable(other.awaitEnd());
        }
    }

    @Test
    void turningAuthenticationOnMakesAnonymousStreamsReconnect(@TempDir Path directory) throws Exception {
        try (EtcdCluster cluster = new EtcdCluster(directory, 1);
                EtcdClient client = cluster.peer(0).connect();
                var stream = client.open(Methods.WATCH)) {
            stream.send(watch("key"));
            stream.next();
            cluster.peer(0)
                    .node()
                    .balsa("access", "on", "--write", directory.resolve("token").toString());
            assertResumable(stream.awaitEnd());

            try (var reopened = client.open(Methods.WATCH)) {
                reopened.send(watch("key"));
                assertThat(reopened.next().getCancelReason()).endsWith(Errors.NO_CREDENTIALS.message());
            }
        }
    }
}
