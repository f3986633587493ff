package io.balsa.port.etcd;

import static io.balsa.port.etcd.Messages.bytes;
import static io.balsa.port.etcd.Messages.operation;
import static io.balsa.port.etcd.Messages.prefix;
import static io.balsa.port.etcd.Messages.put;
import static io.balsa.port.etcd.Messages.single;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.etcd.proto.CampaignRequest;
import io.balsa.etcd.proto.CompactionRequest;
import io.balsa.etcd.proto.DeleteRangeRequest;
import io.balsa.etcd.proto.Event;
import io.balsa.etcd.proto.LeaderKey;
import io.balsa.etcd.proto.LeaderRequest;
import io.balsa.etcd.proto.LeaseGrantRequest;
import io.balsa.etcd.proto.LeaseKeepAliveRequest;
import io.balsa.etcd.proto.LeaseRevokeRequest;
import io.balsa.etcd.proto.LeaseTimeToLiveRequest;
import io.balsa.etcd.proto.LockRequest;
import io.balsa.etcd.proto.LockResponse;
import io.balsa.etcd.proto.ProclaimRequest;
import io.balsa.etcd.proto.PutRequest;
import io.balsa.etcd.proto.RangeRequest;
import io.balsa.etcd.proto.RangeResponse;
import io.balsa.etcd.proto.ResignRequest;
import io.balsa.etcd.proto.TxnRequest;
import io.balsa.etcd.proto.UnlockRequest;
import io.balsa.etcd.proto.WatchCreateRequest;
import io.balsa.etcd.proto.WatchProgressRequest;
import io.balsa.etcd.proto.WatchRequest;
import io.balsa.etcd.proto.WatchResponse;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.StatusCode;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The KV, Watch, Lease, Lock and Election services, mostly at a follower. Each test has its own keys. */
@Tag("slow")
final class EtcdServicesTest {
    private static final String LARGE = "x".repeat((3 << 19) - 100);

    private static EtcdCluster cluster;
    private static EtcdClient leader;
    private static EtcdClient client;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new EtcdCluster(directory, 3);
        leader = cluster.find(true).connect();
        client = cluster.find(false).connect();
    }

    @AfterAll
    static void stop() {
        leader.close();
        client.close();
        cluster.close();
    }

    private static long write(PutRequest.Builder put) {
        return client.call(Methods.PUT, put.build()).getHeader().getRevision();
    }

    private static RangeResponse read(RangeRequest.Builder range) {
        return client.call(Methods.RANGE, range.build());
    }

    private static long grant(long seconds) {
        return client.call(
                        Methods.LEASE_GRANT,
                        LeaseGrantRequest.newBuilder().setTTL(seconds).build())
                .getID();
    }

    private static void revoke(long lease) {
        client.call(
                Methods.LEASE_REVOKE,
                LeaseRevokeRequest.newBuilder().setID(lease).build());
    }

    private static void awaitKeys(String directory, long count) {
        await().pollDelay(Duration.ZERO)
                .atMost(EtcdClient.WAIT_MAX)
                .until(() -> read(prefix(directory)).getCount() == count);
    }

    private static WatchCreateRequest.Builder below(String directory) {
        return WatchCreateRequest.newBuilder().setKey(bytes(directory + "/")).setRangeEnd(bytes(directory + "0"));
    }

    private static EtcdClient.Exchange<WatchRequest, WatchResponse> watch(WatchCreateRequest.Builder request)
            throws InterruptedException {
        var stream = client.open(Methods.WATCH);
        stream.send(WatchRequest.newBuilder().setCreateRequest(request).build());
        assertThat(stream.next()).matches(created -> created.getCreated() && !created.getCanceled());
        return stream;
    }

    private static List<String> keys(RangeResponse response) {
        return response.getKvsList().stream()
                .map(item -> item.getKey().toStringUtf8())
                .toList();
    }

    @Test
    void pagedRangeAtAFixedRevisionReportsTheCountOfRemainingKeys() {
        List<String> all =
                IntStream.range(0, 2_500).mapToObj("page/%04d"::formatted).toList();
        for (int from = 0; from < all.size(); from += 125) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            all.subList(from, from + 125).forEach(key -> txn.addSuccess(operation(put(key, "v"))));
            client.call(Methods.TXN, txn.build());
        }
        RangeResponse whole = read(prefix("page"));
        assertThat(keys(whole)).isEqualTo(all);

        RangeRequest.Builder next =
                prefix("page").setLimit(1_100).setRevision(whole.getHeader().getRevision());
        for (int from = 0; from < all.size(); from += 1_100) {
            write(put("page/late" + from, "not in any page"));
            RangeResponse page = read(next);
            int to = Math.min(from + 1_100, all.size());
            assertThat(keys(page)).isEqualTo(all.subList(from, to));
            assertThat(page.getCount()).isEqualTo(all.size() - from);
            assertThat(page.getMore()).isEqualTo(to < all.size());
            next.setKey(bytes(all.get(to - 1) + "\0"));
        }

        RangeRequest.Builder last = prefix("page").setLimit(2).setSortOrder(RangeRequest.SortOrder.DESCEND);
        assertThat(keys(read(last))).containsExactly("page/late2200", "page/late1100");
        assertThat(read(last).getCount()).isEqualTo(2_503);
        RangeResponse oldest = read(prefix("page").setLimit(2).setSortTarget(RangeRequest.SortTarget.CREATE));
        assertThat(keys(oldest)).containsExactly("page/0000", "page/0001");
        assertThat(oldest.getMore()).isTrue();
        assertThat(read(prefix("page").setCountOnly(true)).getCount()).isEqualTo(2_503);
    }

    @Test
    void theLargestValuesAreWrittenReadAndWatched() throws InterruptedException {
        try (var stream = watch(below("large").setPrevKv(true))) {
            List<PutRequest> puts = IntStream.range(0, 4)
                    .mapToObj(i -> put("large/" + i, LARGE).setPrevKv(true).build())
                    .toList();
            puts.forEach(put -> client.call(Methods.PUT, put));
            for (var replacing :
                    puts.stream().map(put -> client.start(Methods.PUT, put)).toList()) {
                assertThat(replacing.next().getPrevKv().getValue().size()).isEqualTo(LARGE.length());
            }
            List<Event> events = new ArrayList<>();
            while (events.size() < 8) {
                events.addAll(stream.next().getEventsList());
            }
            assertThat(events.get(7).getPrevKv().getValue().size()).isEqualTo(LARGE.length());
        }
        assertThat(read(prefix("large")).getKvsList().stream()
                        .map(item -> item.getValue().equals(bytes(LARGE))))
                .containsExactly(true, true, true, true);
        try (BalsaClient balsa = BalsaClient.connect("http://" + cluster.peer(0).node().http)) {
            assertThat(balsa.get("large/0", CallOption.deadline(EtcdClient.WAIT_MAX))
                            .orElseThrow()
                            .valueBytes()
                            .length)
                    .isEqualTo(LARGE.length());
        }
        assertThat(client.failure(
                        Methods.PUT, put("large/0", LARGE + "x".repeat(100)).build()))
                .isEqualTo(Errors.REQUEST_TOO_LARGE);
    }

    @Test
    void watchResponseIsFragmentedOnlyIfTheClientRequestsIt() throws InterruptedException {
        for (int i = 0; i < 3; i++) {
            write(put("fragment/" + i, "x".repeat(700_000)));
        }
        try (var whole = watch(below("fragment").setPrevKv(true));
                var fragments = watch(below("fragment").setPrevKv(true).setFragment(true))) {
            client.call(
                    Methods.DELETE_RANGE,
                    DeleteRangeRequest.newBuilder()
                            .setKey(bytes("fragment/"))
                            .setRangeEnd(bytes("fragment0"))
                            .build());

            assertThat(whole.next().getEventsCount()).isEqualTo(3);
            for (int i = 0; i < 3; i++) {
                WatchResponse part = fragments.next();
                assertThat(part.getEventsList())
                        .extracting(event -> event.getKv().getKey())
                        .containsExactly(bytes("fragment/" + i));
                assertThat(part.getFragment()).isEqualTo(i < 2);
            }
        }
    }

    @Test
    void watchProgressIsSentAfterPendingEventsAndReportsTheCurrentRevision() throws InterruptedException {
        long first = write(put("progress/a", "1"));
        try (var stream = watch(below("progress").setStartRevision(first).setProgressNotify(true))) {
            long last = write(put("unwatched", "1"));
            stream.send(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());

            assertThat(stream.next().getEvents(0).getKv().getModRevision()).isEqualTo(first);
            Set<Long> reported = new HashSet<>();
            while (reported.size() < 2) {
                WatchResponse progress = stream.next();
                assertThat(progress.getEventsList()).isEmpty();
                if (progress.getWatchId() == -1 || reported.contains(-1L)) {
                    assertThat(progress.getHeader().getRevision()).isGreaterThanOrEqualTo(last);
                    reported.add(progress.getWatchId());
                }
            }
            assertThat(reported)
                    .as("the response to the request, and a notification")
                    .containsExactlyInAnyOrder(-1L, 0L);
        }
    }

    @Test
    void watchFromACompactedRevisionIsCanceledWithTheOldestAvailableRevision() throws InterruptedException {
        long first = write(put("compacted/a", "1"));
        long second = write(put("compacted/a", "2"));
        client.call(
                Methods.COMPACT,
                CompactionRequest.newBuilder().setRevision(second).build());

        try (var late = watch(below("compacted").setStartRevision(first));
                var inTime = watch(below("compacted").setStartRevision(second))) {
            assertThat(late.next()).matches(end -> end.getCanceled() && end.getCompactRevision() == second);
            assertThat(inTime.next().getEvents(0).getKv().getValue()).isEqualTo(bytes("2"));
        }
        assertThat(client.failure(
                        Methods.RANGE, single("compacted/a").setRevision(first).build()))
                .isEqualTo(Errors.COMPACTED);
    }

    @Test
    void anExpiredLeaseDeletesItsKeysAtOneRevision() throws InterruptedException {
        try (var stream = watch(below("expiring").addFilters(WatchCreateRequest.FilterType.NOPUT))) {
            // On a busy machine, a lease may expire before it gets its keys.
            long lease = await().pollDelay(Duration.ZERO)
                    .atMost(EtcdClient.WAIT_MAX)
                    .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                    .until(EtcdServicesTest::shortLeaseWithKeys, Objects::nonNull);

            List<Event> events = stream.next().getEventsList();
            assertThat(events)
                    .extracting(event -> event.getKv().getKey().toStringUtf8())
                    .containsExactly("expiring/a", "expiring/b");
            assertThat(events.get(0).getKv().getModRevision())
                    .isEqualTo(events.get(1).getKv().getModRevision());
            assertThat(client.call(
                                    Methods.LEASE_TIME_TO_LIVE,
                                    LeaseTimeToLiveRequest.newBuilder()
                                            .setID(lease)
                                            .build())
                            .getTTL())
                    .isEqualTo(-1);
            assertThat(client.start(
                                    Methods.LEASE_KEEP_ALIVE,
                                    LeaseKeepAliveRequest.newBuilder()
                                            .setID(lease)
                                            .build())
                            .next()
                            .getTTL())
                    .isZero();
        }
    }

    private static long shortLeaseWithKeys() {
        long lease = grant(1);
        client.call(
                Methods.TXN,
                TxnRequest.newBuilder()
                        .addSuccess(operation(put("expiring/a", "").setLease(lease)))
                        .addSuccess(operation(put("expiring/b", "").setLease(lease)))
                        .build());
        return lease;
    }

    private static LockRequest lock(long lease) {
        return LockRequest.newBuilder().setName(bytes("lock")).setLease(lease).build();
    }

    @Test
    void lockSkipsWaitersThatCanceledOrLostTheirLease() throws InterruptedException {
        ByteString held = leader.call(Methods.LOCK, lock(grant(600))).getKey();
        var canceled = client.start(Methods.LOCK, lock(grant(600)));
        awaitKeys("lock", 2);
        long lost = grant(600);
        var revoked = client.start(Methods.LOCK, lock(lost));
        awaitKeys("lock", 3);
        long patient = grant(600);
        var last = client.start(Methods.LOCK, lock(patient));
        awaitKeys("lock", 4);

        canceled.close();
        revoke(lost);
        assertThat(revoked.awaitEnd()).isEqualTo(StatusCode.UNKNOWN.error("mutex: session is expired"));
        awaitKeys("lock", 2);
        long unlocked = client.call(
                        Methods.UNLOCK, UnlockRequest.newBuilder().setKey(held).build())
                .getHeader()
                .getRevision();

        LockResponse acquired = last.next();
        assertThat(acquired.getKey()).isEqualTo(bytes("lock/" + Long.toHexString(patient)));
        assertThat(acquired.getHeader().getRevision())
                .as("not before the unlock")
                .isGreaterThanOrEqualTo(unlocked);
    }

    private static CampaignRequest campaign(String value) {
        return CampaignRequest.newBuilder()
                .setName(bytes("vote"))
                .setLease(grant(600))
                .setValue(bytes(value))
                .build();
    }

    @Test
    void electionObserveStreamDeliversEachNewLeaderAndProclaimedValue() throws InterruptedException {
        LeaderRequest vote = LeaderRequest.newBuilder().setName(bytes("vote")).build();
        assertThat(client.failure(Methods.LEADER, vote).message()).isEqualTo("election: no leader");
        try (var observer = client.start(Methods.OBSERVE, vote)) {
            LeaderKey first = leader.call(Methods.CAMPAIGN, campaign("first")).getLeader();
            assertThat(observer.next().getKv().getValue()).isEqualTo(bytes("first"));
            var second = client.start(Methods.CAMPAIGN, campaign("second"));
            awaitKeys("vote", 2);

            ProclaimRequest proclaim = ProclaimRequest.newBuilder()
                    .setLeader(first)
                    .setValue(bytes("news"))
                    .build();
            client.call(Methods.PROCLAIM, proclaim);
            assertThat(observer.next().getKv().getValue()).isEqualTo(bytes("news"));

            client.call(
                    Methods.RESIGN, ResignRequest.newBuilder().setLeader(first).build());
            assertThat(observer.next().getKv().getValue()).isEqualTo(bytes("second"));
            assertThat(second.next().getLeader().getKey())
                    .isEqualTo(client.call(Methods.LEADER, vote).getKv().getKey());
            assertThat(client.failure(Methods.PROCLAIM, proclaim).message()).isEqualTo("election: not leader");
        }
    }
}
