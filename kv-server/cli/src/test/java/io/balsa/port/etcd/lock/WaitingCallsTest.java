package io.balsa.port.etcd.lock;

import static io.balsa.port.etcd.Messages.bytes;
import static io.balsa.port.etcd.Messages.prefix;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.balsa.etcd.proto.CampaignRequest;
import io.balsa.etcd.proto.KeyValue;
import io.balsa.etcd.proto.LeaderRequest;
import io.balsa.etcd.proto.LeaseGrantRequest;
import io.balsa.etcd.proto.LockRequest;
import io.balsa.etcd.proto.UnlockRequest;
import io.balsa.port.etcd.EtcdClient;
import io.balsa.port.etcd.EtcdCluster;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.Methods;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.testkit.LocalNode;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lock, Campaign and Observe calls that wait at real servers. */
final class WaitingCallsTest {
    @TempDir
    Path directory;

    private static long grant(EtcdClient client) {
        return client.call(
                        Methods.LEASE_GRANT,
                        LeaseGrantRequest.newBuilder().setTTL(3_600).build())
                .getID();
    }

    private static LockRequest lock(long lease) {
        return LockRequest.newBuilder().setName(bytes("job")).setLease(lease).build();
    }

    private static CampaignRequest campaign(long lease, ByteString value) {
        return CampaignRequest.newBuilder()
                .setName(bytes("job"))
                .setLease(lease)
                .setValue(value)
                .build();
    }

    private static void unlock(EtcdClient client, ByteString key) {
        client.call(Methods.UNLOCK, UnlockRequest.newBuilder().setKey(key).build());
    }

    private static List<KeyValue> awaitQueue(EtcdClient client, Predicate<List<KeyValue>> condition) {
        return await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .atMost(EtcdClient.WAIT_MAX)
                .until(
                        () -> client.call(
                                        Methods.RANGE,
                                        prefix("job").setKeysOnly(true).build())
                                .getKvsList(),
                        condition);
    }

    private static void awaitWaiters(EtcdClient client, int count) {
        awaitQueue(client, keys -> keys.size() == 1 + count);
    }

    private static void awaitRewrite(EtcdClient client, long lease) {
        awaitQueue(client, keys -> keys.stream().anyMatch(key -> key.getLease() == lease && key.getVersion() == 2));
    }

    @Test
    void canceledLockRetryKeepsTheOriginalCallsQueuePositionAndBlocksNoOtherWaiter() throws Exception {
        try (EtcdCluster cluster = new EtcdCluster(directory, 1);
                EtcdClient client = cluster.peer(0).connect()) {
            ByteString held = client.call(Methods.LOCK, lock(grant(client))).getKey();
            long patient = grant(client);
            var waiter = client.start(Methods.LOCK, lock(patient));
            awaitWaiters(client, 1);
            long impatient = grant(client);
            var abandoned = client.start(Methods.LOCK, lock(impatient));
            awaitWaiters(client, 2);
            var last = client.start(Methods.LOCK, lock(grant(client)));
            awaitWaiters(client, 3);
            for (long lease : List.of(patient, impatient)) {
                var retry = client.start(Methods.LOCK, lock(lease));
                awaitRewrite(client, lease);
                retry.close();
            }
            abandoned.close();
            awaitWaiters(client, 3);

            unlock(client, held);
            unlock(client, waiter.next().getKey());

            ByteString lastKey = last.next().getKey();
            assertThat(awaitQueue(client, keys -> true))
                    .extracting(KeyValue::getKey)
                    .containsExactly(lastKey);
        }
    }

    @Test
    void lockWaiterFailsWithInvalidAuthTokenAndLeavesTheQueueWhenItsUserIsDeleted() throws Exception {
        try (EtcdCluster cluster = new EtcdCluster(directory, 1);
                EtcdClient anonymous = cluster.peer(0).connect()) {
            LocalNode node = cluster.peer(0).node();
            Path appToken = directory.resolve("app.token");
            Path operatorToken = directory.resolve("operator.token");
            node.balsa("role", "set", "app", "--grant", "read,write,watch:job/");
            node.balsa("user", "set", "app", "--role", "app");
            node.balsa("token", "new", "app", "--write", appToken.toString());
            node.balsa("access", "on", "--write", operatorToken.toString());
            EtcdClient app = anonymous.with("token", Files.readString(appToken).strip());
            EtcdClient operator =
                    anonymous.with("token", Files.readString(operatorToken).strip());
            ByteString held = operator.call(Methods.LOCK, lock(grant(operator))).getKey();
            var waiter = app.start(Methods.LOCK, lock(grant(app)));
            awaitWaiters(operator, 1);

            node.balsa("user", "delete", "app", "--token-file=" + operatorToken);

            assertThat(waiter.awaitEnd()).isEqualTo(Errors.INVALID_TOKEN);
            assertThat(awaitQueue(operator, keys -> keys.size() == 1))
                    .extracting(KeyValue::getKey)
                    .containsExactly(held);
        }
    }

    @Test
    void invalidLockNameIsRejectedBeforeAnythingIsWritten() throws Exception {
        try (EtcdCluster cluster = new EtcdCluster(directory, 1);
                EtcdClient client = cluster.peer(0).connect()) {
            ByteString name = bytes("n".repeat(4_095));
            RpcError tooLong = StatusCode.INVALID_ARGUMENT.error("balsa: a name can have at most 4094 bytes, got 4095");
            LeaderRequest election = LeaderRequest.newBuilder().setName(name).build();

            assertThat(client.failure(
                            Methods.LOCK, LockRequest.newBuilder().setName(name).build()))
                    .isEqualTo(tooLong);
            assertThat(client.failure(
                            Methods.CAMPAIGN,
                            CampaignRequest.newBuilder().setName(name).build()))
                    .isEqualTo(tooLong);
            assertThat(client.failure(Methods.LEADER, election)).isEqualTo(tooLong);
            assertThat(client.start(Methods.OBSERVE, election).awaitEnd()).isEqualTo(tooLong);
            assertThat(client.call(Methods.LEASE_LEASES).getLeasesList()).isEmpty();
        }
    }

    private static long liveHeapBytes() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    @Test
    @Tag("slow")
    void waitingCampaignAndObserveCallsDoNotRetainValuesOnTheHeap() throws Exception {
        int calls = 100;
        ByteString value = ByteString.copyFrom(new byte[1 << 20]);
        LeaderRequest election =
                LeaderRequest.newBuilder().setName(bytes("job")).build();
        try (EtcdCluster cluster = new EtcdCluster(directory, 1);
                EtcdClient client = cluster.peer(0).connect()) {
            client.call(Methods.CAMPAIGN, campaign(grant(client), value));
            long before = liveHeapBytes();

            for (int i = 1; i <= calls; i++) {
                client.start(Methods.CAMPAIGN, campaign(grant(client), value));
                awaitWaiters(client, i);
                client.start(Methods.OBSERVE, election).next();
            }

            // The node's caches keep some of the latest writes.
            await().atMost(Duration.ofSeconds(30))
                    .pollInterval(Duration.ofSeconds(1))
                    .untilAsserted(
                            () -> assertThat(liveHeapBytes() - before).isLessThan(3L * value.size() * calls / 4));
        }
    }

    @Test
    @Tag("slow")
    void observeCallAndCleanupOfACanceledCampaignResumeAfterQuorumLoss() throws Exception {
        try (EtcdCluster cluster = new EtcdCluster(directory, 3)) {
            EtcdCluster.Peer survivor = cluster.find(false);
            List<EtcdCluster.Peer> others = List.of(cluster.peer(0), cluster.peer(1), cluster.peer(2)).stream()
                    .filter(peer -> !peer.equals(survivor))
                    .toList();
            try (EtcdClient client = survivor.connect()) {
                ByteString held = client.call(Methods.CAMPAIGN, campaign(grant(client), bytes("first")))
                        .getLeader()
                        .getKey();
                var canceled = client.start(Methods.CAMPAIGN, campaign(grant(client), bytes("canceled")));
                awaitWaiters(client, 1);
                var next = client.start(Methods.CAMPAIGN, campaign(grant(client), bytes("next")));
                awaitWaiters(client, 2);

                others.forEach(peer -> peer.node().stop());
                var observer = client.start(
                        Methods.OBSERVE,
                        LeaderRequest.newBuilder().setName(bytes("job")).build());
                canceled.close();
                // Outlasts the first attempts of both.
                for (int i = 0; i < 2; i++) {
                    assertThat(client.failure(Methods.LEASE_GRANT, Methods.LEASE_GRANT.request())
                                    .code())
                            .isEqualTo(StatusCode.UNAVAILABLE);
                }
                for (EtcdCluster.Peer peer : others) {
                    cluster.start(peer);
                }

                assertThat(observer.next().getKv().getValue()).isEqualTo(bytes("first"));
                awaitWaiters(client, 1);
                unlock(client, held);
                assertThat(observer.next().getKv().getKey())
                        .isEqualTo(next.next().getLeader().getKey());
            }
        }
    }
}
