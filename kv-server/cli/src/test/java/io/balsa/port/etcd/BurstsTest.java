package io.balsa.port.etcd;

import static io.balsa.port.etcd.Messages.bytes;
import static io.balsa.port.etcd.Messages.prefix;
import static io.balsa.port.etcd.Messages.put;
import static io.balsa.port.etcd.Messages.single;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.etcd.proto.RangeRequest;
import io.balsa.etcd.proto.RangeResponse;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.etcd.proto.WatchResponse;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.process.Ports;
import io.balsa.testkit.LocalNode;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests that arrive together wait for each other, and keep their order. */
@Tag("slow")
final class BurstsTest {
    @Test
    void rangesThatExceedTheResponseMemoryTogetherAllSucceed(@TempDir Path directory) throws Exception {
        int port = Ports.free();
        try (LocalNode node = new LocalNode(directory, "n1");
                EtcdClient client = EtcdClient.connect(port)) {
            node.limitMemory(64 << 20);
            node.start("--etcd-port=" + port);
            node.awaitReady();
            for (int i = 0; i < 5; i++) {
                client.call(
                        Methods.PUT, put("large/" + i, "v".repeat(1_000_000)).build());
            }
            assertAllSucceed(client, prefix("large"), 24);
            assertAllSucceed(client, prefix("large").setLimit(3), 24);
            assertAllSucceed(client, prefix("large").setSortTarget(RangeRequest.SortTarget.MOD), 12);
            assertAllSucceed(client, single("large/0"), 100);

            EtcdCluster.Peer server = new EtcdCluster.Peer(node, port);
            await().atMost(EtcdClient.WAIT_MAX)
                    .until(() ->
                            server.metric("balsa_http_unsent_bytes") + server.metric("balsa_http_results_bytes") == 0);
        }
    }

    private static void assertAllSucceed(EtcdClient client, RangeRequest.Builder builder, int readers)
            throws Exception {
        RangeRequest request = builder.build();
        RangeResponse expected = client.call(Methods.RANGE, request);
        Callable<Boolean> read = () -> client.call(Methods.RANGE, request).equals(expected);
        ExecutorService threads = Executors.newFixedThreadPool(readers);
        try {
            for (Future<Boolean> isEqual : threads.invokeAll(Collections.nCopies(readers, read))) {
                assertThat(isEqual.get()).isTrue();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void watchesDeliverAPutSentRightAfterThemButNoneThatCompletedBefore(@TempDir Path directory) throws Exception {
        try (EtcdCluster cluster = new EtcdCluster(directory, 3);
                EtcdClient leader = cluster.find(true).connect();
                EtcdClient follower = cluster.find(false).connect()) {
            for (int round = 0; round < 5; round++) {
                long before = leader.call(Methods.PUT, put("key", "before").build())
                        .getHeader()
                        .getRevision();
                try (var stream = follower.open(Methods.WATCH)) {
                    stream.send(watch());
                    assertThat(stream.next().getHeader().getRevision()).isEqualTo(before);
                }
                assertWatchesSeeTheNextPut(leader, before);
            }
        }
    }

    private static void assertWatchesSeeTheNextPut(EtcdClient client, long before) throws InterruptedException {
        int watches = 100;
        try (var stream = client.open(Methods.WATCH)) {
            IntStream.range(0, watches).forEach(i -> stream.send(watch()));
            // HTTP/2 may reorder streams. This call needs no quorum, and keeps the put from arriving first.
            client.call(Methods.HEALTH_CHECK);
            client.call(Methods.PUT, put("key", "after").build());
            int created = 0;
            for (int i = 0; i < 2 * watches; i++) {
                WatchResponse response = stream.next();
                if (response.getCreated()) {
                    assertThat(response.getWatchId()).isEqualTo(created++);
                    assertThat(response.getHeader().getRevision()).isEqualTo(before);
                } else {
                    assertThat(response.getEvents(0).getKv().getValue()).isEqualTo(bytes("after"));
                }
            }
        }
    }

    private static WatchRequest watch() {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("key")))
                .build();
    }
}
