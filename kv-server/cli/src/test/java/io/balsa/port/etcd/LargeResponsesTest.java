package io.balsa.port.etcd;

import static io.balsa.port.etcd.Messages.bytes;
import static io.balsa.port.etcd.Messages.operation;
import static io.balsa.port.etcd.Messages.prefix;
import static io.balsa.port.etcd.Messages.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import io.balsa.etcd.proto.CompactionRequest;
import io.balsa.etcd.proto.DeleteRangeRequest;
import io.balsa.etcd.proto.Event;
import io.balsa.etcd.proto.KeyValue;
import io.balsa.etcd.proto.RangeRequest;
import io.balsa.etcd.proto.RangeRequest.SortOrder;
import io.balsa.etcd.proto.RangeResponse;
import io.balsa.etcd.proto.TxnRequest;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.etcd.proto.WatchResponse;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.StatusCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ranges that are streamed, and revisions that watches collect one after the other, must equal their small counterparts. */
@Tag("slow")
final class LargeResponsesTest {
    private static final int KEYS = 3_000;
    private static final int KEYS_PER_REVISION = 100;

    private static EtcdCluster cluster;
    private static EtcdClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new EtcdCluster(directory, 1);
        client = cluster.peer(0).connect();
        fill("range", KEYS, 3_000);
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    /** Returns the last revision. */
    private static long fill(String directory, int keys, int valueBytes) {
        long revision = 0;
        for (int first = 0; first < keys; first += KEYS_PER_REVISION) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = first; i < first + KEYS_PER_REVISION; i++) {
                txn.addSuccess(operation(put("%s/%05d".formatted(directory, i), i + "v".repeat(valueBytes))));
            }
            revision = client.call(Methods.TXN, txn.build()).getHeader().getRevision();
        }
        return revision;
    }

    /** Reads a directory in pages that are too small to be streamed. */
    private static List<KeyValue> paged(String directory) {
        List<KeyValue> all = new ArrayList<>();
        RangeRequest.Builder request = prefix(directory).setLimit(200);
        RangeResponse page;
        do {
            page = client.call(Methods.RANGE, request.build());
            all.addAll(page.getKvsList());
            request.setKey(all.get(all.size() - 1).getKey().concat(bytes("\0")));
        } while (page.getMore());
        return all;
    }

    private static void assertRange(RangeRequest.Builder request, List<KeyValue> expected, boolean more)
            throws IOException {
        RangeResponse response = client.call(Methods.RANGE, request.build());
        assertThat(response.getKvsList().equals(expected))
                .as("%d keys of %d", response.getKvsCount(), expected.size())
                .isTrue();
        assertThat(response.getCount()).isEqualTo(KEYS);
        assertThat(response.getMore()).isEqualTo(more);

        String json =
                client.post("/v3/kv/range", JsonFormat.printer().print(request)).body();
        assertThat(json.equals(JsonFormat.printer()
                        .preservingProtoFieldNames()
                        .omittingInsignificantWhitespace()
                        .print(response)))
                .as("the gateway's response")
                .isTrue();
    }

    @Test
    void streamedRangesHonorLimitOrderAndFilters() throws IOException {
        List<KeyValue> all = paged("range");
        List<KeyValue> reversed = new ArrayList<>(all);
        Collections.reverse(reversed);
        long revision = all.get(500).getModRevision();

        assertRange(prefix("range"), all, false);
        assertRange(prefix("range").setLimit(2_500), all.subList(0, 2_500), true);
        assertRange(prefix("range").setLimit(KEYS).setSortOrder(SortOrder.DESCEND), reversed, false);
        assertRange(prefix("range").setMinModRevision(revision), all.subList(500, KEYS), false);
        assertRange(
                prefix("range").setMinModRevision(revision).setLimit(2_000).setSortOrder(SortOrder.DESCEND),
                reversed.subList(0, 2_000),
                true);
    }

    @Test
    void aStreamedRangeShowsOneRevisionToASlowClient() throws InterruptedException {
        fill("slow", KEYS, 3_000);
        List<KeyValue> before = paged("slow");
        try (EtcdClient other = cluster.peer(0).connect();
                var range = other.start(Methods.RANGE, prefix("slow").build())) {
            await().atMost(EtcdClient.WAIT_MAX)
                    .until(() -> cluster.peer(0).metric("balsa_http_unsent_bytes") > 4 << 20);
            client.call(Methods.PUT, put("slow/02999", "changed").build());
            client.call(Methods.PUT, put("slow/02998x", "added").build());
            assertThat(cluster.peer(0).metric("balsa_http_unsent_bytes"))
                    .as("the reservation and a page")
                    .isLessThan(7 << 20);

            assertThat(range.next().getKvsList().equals(before)).isTrue();
        }
    }

    @Test
    void aCompactionEndsAStreamedRangeWithARetryableError() {
        fill("overtaken", KEYS, 3_000);
        try (EtcdClient other = cluster.peer(0).connect();
                var range = other.start(Methods.RANGE, prefix("overtaken").build())) {
            await().atMost(EtcdClient.WAIT_MAX)
                    .until(() -> cluster.peer(0).metric("balsa_http_unsent_bytes") > 4 << 20);
            fill("overtaken", 2 * KEYS_PER_REVISION, 1);
            client.call(
                    Methods.COMPACT,
                    CompactionRequest.newBuilder()
                            .setRevision(client.call(Methods.STATUS).getHeader().getRevision())
                            .build());

            assertThat(range.awaitEnd()).isNotNull().extracting(RpcError::code).isEqualTo(StatusCode.UNAVAILABLE);
        }
    }

    @Test
    void everyWatchGetsEachRevisionWholeAndInOrder() throws InterruptedException {
        int keys = 500;
        long start = fill("fan", keys, 3_000) + 1;
        List<EtcdClient.Exchange<WatchRequest, WatchResponse>> watches = new ArrayList<>();
        for (int i = 0; i < 12; i++) {
            watches.add(client.open(Methods.WATCH));
            watches.get(i).send(watch("fan", i % 2 == 0));
            watches.get(i).next();
        }
        client.call(Methods.PUT, put("fan/before", "").build());
        client.call(
                Methods.DELETE_RANGE,
                DeleteRangeRequest.newBuilder()
                        .setKey(bytes("fan/0"))
                        .setRangeEnd(bytes("fan/1"))
                        .build());
        client.call(Methods.PUT, put("fan/after", "").build());

        List<Long> expected = new ArrayList<>(List.of(start));
        expected.addAll(Collections.nCopies(keys, start + 1));
        expected.add(start + 2);
        for (int i = 0; i < watches.size(); i++) {
            List<Event> events = new ArrayList<>();
            int fragments = 0;
            while (events.size() < expected.size()) {
                WatchResponse response = watches.get(i).next();
                events.addAll(response.getEventsList());
                fragments += response.getFragment() ? 1 : 0;
                assertThat(response.getFragment() || events.size() == 1 || events.size() > keys)
                        .as("ends with a revision")
                        .isTrue();
            }
            assertThat(fragments).isEqualTo(i % 2 == 0 ? 1 : 0);
            assertThat(events)
                    .extracting(event -> event.getKv().getModRevision())
                    .isEqualTo(expected);
            assertThat(events.subList(1, keys + 1))
                    .extracting(event -> event.getPrevKv().getKey())
                    .isSortedAccordingTo(ByteString.unsignedLexicographicalComparator())
                    .doesNotHaveDuplicates();
            watches.get(i).close();
        }
    }

    @Test
    void stalledWatchersShareOneBufferedCopyOfTheEventsOfARevision() throws InterruptedException {
        fill("stalled", 2_000, 3_000);
        try (EtcdClient other = cluster.peer(0).connect()) {
            List<EtcdClient.Exchange<WatchRequest, WatchResponse>> watches = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                watches.add(other.open(Methods.WATCH));
                watches.get(i).send(watch("stalled", false));
                watches.get(i).next();
            }
            client.call(
                    Methods.DELETE_RANGE,
                    DeleteRangeRequest.newBuilder()
                            .setKey(bytes("stalled/"))
                            .setRangeEnd(bytes("stalled0"))
                            .build());

            assertThat(watches.get(9).next().getEventsCount()).isEqualTo(2_000);
            await().atMost(EtcdClient.WAIT_MAX).until(() -> cluster.peer(0).metric("balsa_watches_behind") == 0);
            await().atMost(EtcdClient.WAIT_MAX)
                    .untilAsserted(() -> assertThat(cluster.peer(0).metric("balsa_http_unsent_bytes"))
                            .isBetween(6e6, 7e6));
        }
    }

    @Test
    void eventsThatExceedOnePassOfTheEventLoopReachEveryWatchOnce() throws InterruptedException {
        List<EtcdClient.Exchange<WatchRequest, WatchResponse>> watches = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            watches.add(client.open(Methods.WATCH));
            watches.get(i).send(watch("wide", false));
            watches.get(i).next();
        }
        client.call(Methods.PUT, put("wide/large", "v".repeat(1 << 20)).build());
        client.call(Methods.PUT, put("wide/small", "v").build());

        for (var watch : watches) {
            for (int size : new int[] {1 << 20, 1}) {
                assertThat(watch.next().getEventsList())
                        .extracting(event -> event.getKv().getValue().size())
                        .containsExactly(size);
            }
        }
    }

    private static WatchRequest watch(String directory, boolean fragments) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(bytes(directory + "/"))
                        .setRangeEnd(bytes(directory + "0"))
                        .setPrevKv(true)
                        .setFragment(fragments))
                .build();
    }

    @AfterEach
    void responseMemoryIsFreeAgain() {
        await().pollDelay(Duration.ZERO)
                .atMost(EtcdClient.WAIT_MAX)
                .untilAsserted(() -> assertThat(cluster.peer(0).metric("balsa_http_unsent_bytes")
                                + cluster.peer(0).metric("balsa_http_results_bytes"))
                        .isZero());
    }
}
