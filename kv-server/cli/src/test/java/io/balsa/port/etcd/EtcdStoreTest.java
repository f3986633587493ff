package io.balsa.port.etcd;

import static io.balsa.port.etcd.Messages.bytes;
import static io.balsa.port.etcd.Messages.operation;
import static io.balsa.port.etcd.Messages.prefix;
import static io.balsa.port.etcd.Messages.put;
import static io.balsa.port.etcd.Messages.single;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.etcd.proto.DeleteRangeRequest;
import io.balsa.etcd.proto.DeleteRangeResponse;
import io.balsa.etcd.proto.TxnRequest;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.etcd.proto.WatchResponse;
import io.balsa.port.etcd.rpc.Methods;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Large deletes, and watches from the current revision, through the etcd port. */
@Tag("slow")
final class EtcdStoreTest {
    private static final DeleteRangeRequest DELETE_ALL = DeleteRangeRequest.newBuilder()
            .setKey(bytes("k/"))
            .setRangeEnd(bytes("k0"))
            .build();

    @TempDir
    Path directory;

    private static WatchRequest watchFrom(long revision) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(DELETE_ALL.getKey())
                        .setRangeEnd(DELETE_ALL.getRangeEnd())
                        .setStartRevision(revision))
                .build();
    }

    private static long revision(EtcdClient client) {
        return client.call(Methods.RANGE, single("any").build()).getHeader().getRevision();
    }

    @Test
    void aPrefixOfMoreThan10000KeysIsDeletedInOneRevision() throws Exception {
        try (EtcdCluster cluster = new EtcdCluster(directory, 1);
                EtcdClient client = cluster.peer(0).connect()) {
            int keys = 12_000;
            for (int from = 0; from < keys; from += 100) {
                TxnRequest.Builder puts = TxnRequest.newBuilder();
                for (int i = from; i < from + 100; i++) {
                    puts.addSuccess(operation(put("k/" + i, "v")));
                }
                client.call(Methods.TXN, puts.build());
            }
            long before = revision(client);

            DeleteRangeResponse deleted = client.call(Methods.DELETE_RANGE, DELETE_ALL);

            assertThat(deleted.getDeleted()).isEqualTo(keys);
            assertThat(deleted.getHeader().getRevision()).isEqualTo(before + 1);
            var watch = client.start(Methods.WATCH, watchFrom(before + 1));
            assertThat(watch.next().getCreated()).isTrue();
            assertThat(watch.next().getEventsCount()).isEqualTo(keys);
            assertThat(client.call(
                                    Methods.RANGE,
                                    prefix("k")
                                            .setRevision(before)
                                            .setCountOnly(true)
                                            .build())
                            .getCount())
                    .isEqualTo(keys);
        }
    }

    @Test
    void hugeRangeDeleteKeepsTheHistoryOfOtherKeys() throws Exception {
        try (EtcdCluster cluster = new EtcdCluster(directory, 1)) {
            EtcdCluster.Peer peer = cluster.peer(0);
            long cleared;
            try (EtcdClient client = peer.connect()) {
                long first = client.call(Methods.PUT, put("k/config", "good").build())
                        .getHeader()
                        .getRevision();
                client.call(Methods.PUT, put("k/config", "bad").build());
                for (int i = 0; i < 17; i++) {
                    client.call(Methods.PUT, put("k/" + i, "x".repeat(1 << 20)).build());
                }
                cleared = client.call(Methods.DELETE_RANGE, DELETE_ALL)
                        .getHeader()
                        .getRevision();
                assertThat(client.call(
                                        Methods.RANGE,
                                        prefix("k").setRevision(first).build())
                                .getKvsList())
                        .map(item -> item.getValue().toStringUtf8())
                        .containsExactly("good");
            }
            peer.node().stop();
            cluster.start(peer);
            try (EtcdClient client = peer.connect()) {
                await().atMost(EtcdClient.WAIT_MAX)
                        .until(() -> client.get("/health").status() == 200);
                var watch = client.start(Methods.WATCH, watchFrom(cleared + 1));
                assertThat(watch.next().getCreated()).isTrue();
                client.call(Methods.PUT, put("k/new", "v").build());
                WatchResponse next = watch.next();
                assertThat(next.getCanceled()).isFalse();
                assertThat(next.getEvents(0).getKv().getModRevision()).isEqualTo(cleared + 1);
            }
        }
    }
}
