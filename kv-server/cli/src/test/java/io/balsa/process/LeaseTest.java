package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Reads by lease, on real clocks: they must know by themselves when their time is over. */
@Tag("slow")
final class LeaseTest {
    private static final int ROUNDS = 4;
    private static final int READS = 8;
    private static final Duration LEASE_MAX = Duration.ofSeconds(20);

    @Test
    @Timeout(180)
    void pausedLeaderServesNoStaleReadFromAnExpiredReadLease() throws Exception {
        int oldValues = 0;
        try (ProcessCluster cluster = ProcessCluster.start("lease", 3, "lan", "--read-leases")) {
            KvHttp kv = cluster.kv();
            for (int round = 0; round < ROUNDS; round++) {
                put(cluster, cluster.servers(), "old-" + round);
                ServerProcess paused = awaitLeaseHolder(cluster);
                paused.pause();
                put(cluster, cluster.othersThan(paused), "new-" + round);
                List<CompletableFuture<KvHttp.Response>> current = new ArrayList<>();
                List<CompletableFuture<KvHttp.Response>> stale = new ArrayList<>();
                for (int i = 0; i < READS; i++) {
                    current.add(kv.get(paused.http(), "lease", "lease"));
                    current.add(kv.get(paused.http(), "lease", "linearizable"));
                    stale.add(kv.get(paused.http(), "lease", "stale"));
                }
                paused.resume();
                for (CompletableFuture<KvHttp.Response> read : current) {
                    assertNewOrRejected(read, "new-" + round);
                }
                for (CompletableFuture<KvHttp.Response> read : stale) {
                    oldValues += ("old-" + round).equals(read.get().fields().get("value")) ? 1 : 0;
                }
                cluster.awaitReady(paused);
            }
        }
        assertThat(oldValues)
                .as("the same moments show old values to whoever asks for no more")
                .isPositive();
    }

    /** Retries a write that an election has rejected. One with an unknown outcome could overwrite a later value. */
    private static void put(ProcessCluster cluster, List<ServerProcess> among, String value) {
        KvHttp.Outcome outcome = await("a leader accepts " + value)
                .atMost(LEASE_MAX)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> cluster.kv().put(cluster.awaitLeader(among).http(), "lease", value),
                        result -> result != KvHttp.Outcome.NOT_APPLIED);
        assertThat(outcome).isEqualTo(KvHttp.Outcome.APPLIED);
    }

    private static void assertNewOrRejected(CompletableFuture<KvHttp.Response> read, String expected)
            throws InterruptedException {
        KvHttp.Response response;
        try {
            response = read.get();
        } catch (ExecutionException noResponse) {
            return;
        }
        if (response.status() == 200) {
            assertThat(response.fields()).containsEntry("value", expected);
        } else {
            assertThat(response.status()).as("%s", response).isIn(429, 503, 504);
        }
    }

    @Test
    @Timeout(180)
    void onlyTheLeaderHoldsAReadLeaseAlsoAfterTransferAndCrash() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.startSteady("lease-moves", "--read-leases")) {
            KvHttp kv = cluster.kv();
            ServerProcess first = cluster.awaitLeader();
            assertThat(kv.put(first.http(), "lease", "x")).isEqualTo(KvHttp.Outcome.APPLIED);
            awaitLease(kv, first);
            for (ServerProcess follower : cluster.othersThan(first)) {
                assertThat(kv.leaseReadConsistency(follower.http(), "lease")).isEqualTo("linearizable");
            }
            kv.post(first.http(), "/v1/cluster/leader", "{}");
            ServerProcess second = cluster.awaitLeader(cluster.othersThan(first));
            awaitLease(kv, second);
            second.kill();
            ServerProcess third = cluster.awaitLeader(cluster.othersThan(second));
            awaitLease(kv, third);
        }
    }

    @Test
    @Timeout(120)
    void leaseReadFallsBackToALinearizableReadWhenReadLeasesAreDisabled() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.startSteady("no-lease")) {
            KvHttp kv = cluster.kv();
            ServerProcess leader = cluster.awaitLeader();
            assertThat(kv.put(leader.http(), "lease", "x")).isEqualTo(KvHttp.Outcome.APPLIED);
            assertThat(kv.leaseReadConsistency(leader.http(), "lease")).isEqualTo("linearizable");
            assertThat(cluster.status(leader))
                    .containsEntry("readLeases", "false")
                    .containsEntry("holdsLease", "false");
        }
    }

    /** Finds the leader anew at each attempt, because with short timeouts a busy machine can cause an election. */
    private static ServerProcess awaitLeaseHolder(ProcessCluster cluster) {
        return await("a leader serves by lease")
                .atMost(LEASE_MAX)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> leaseHolder(cluster), Optional::isPresent)
                .orElseThrow();
    }

    private static Optional<ServerProcess> leaseHolder(ProcessCluster cluster) throws Exception {
        ServerProcess leader = cluster.awaitLeader();
        boolean holds =
                cluster.kv().leaseReadConsistency(leader.http(), "lease").equals("lease");
        return holds ? Optional.of(leader) : Optional.empty();
    }

    private static void awaitLease(KvHttp kv, ServerProcess leader) {
        await(leader + " serves by lease")
                .atMost(LEASE_MAX)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> kv.leaseReadConsistency(leader.http(), "lease").equals("lease"));
    }
}
