package io.balsa.port.etcd;

import static io.balsa.port.etcd.Messages.bytes;
import static io.balsa.port.etcd.Messages.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.etcd.proto.CompactionRequest;
import io.balsa.etcd.proto.Event;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.etcd.proto.WatchResponse;
import io.balsa.port.etcd.rpc.Methods;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The boundaries and previous values of watch responses. */
final class WatchResponsesTest {
    @TempDir
    Path directory;

    private static EtcdClient.Exchange<WatchRequest, WatchResponse> watch(EtcdClient client, long from)
            throws InterruptedException {
        var create = WatchCreateRequest.newBuilder()
                .setKey(bytes("key"))
                .setStartRevision(from)
                .setPrevKv(true);
        var watch = client.start(
                Methods.WATCH,
                WatchRequest.newBuilder().setCreateRequest(create).build());
        assertThat(watch.next().getCreated()).isTrue();
        return watch;
    }

    private static long write(EtcdClient client, String value) {
        return client.call(Methods.PUT, put("key", value).build()).getHeader().getRevision();
    }

    @Test
    void compactionRemovesThePreviousValueOnlyFromItsOwnRevision() throws Exception {
        try (EtcdCluster cluster = new EtcdCluster(directory, 1);
                EtcdClient client = cluster.peer(0).connect()) {
            write(client, "secret");
            long revision = write(client, "second");
            write(client, "third");
            assertThat(watch(client, revision).next().getEventsList())
                    .extracting(Event::hasPrevKv)
                    .containsExactly(true, true);

            client.call(
                    Methods.COMPACT,
                    CompactionRequest.newBuilder().setRevision(revision).build());

            assertThat(watch(client, revision).next().getEventsList())
                    .extracting(Event::hasPrevKv)
                    .containsExactly(false, true);
        }
    }

    @Test
    void concurrentWritesArriveInSeparateResponsesButPastOnesTogether() throws Exception {
        try (EtcdCluster cluster = new EtcdCluster(directory, 1);
                EtcdClient client = cluster.peer(0).connect()) {
            int writes = 64;
            long first = write(client, "v") + 1;
            var live = watch(client, 0);
            for (int i = 0; i < writes; i++) {
                client.start(Methods.PUT, put("key", "v").build());
            }
            for (int i = 0; i < writes; i++) {
                assertThat(live.next().getEventsList())
                        .extracting(event -> event.getKv().getModRevision())
                        .containsExactly(first + i);
            }
            assertThat(watch(client, first).next().getEventsCount()).isEqualTo(writes);
        }
    }
}
