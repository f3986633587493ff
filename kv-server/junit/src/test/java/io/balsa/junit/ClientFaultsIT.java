package io.balsa.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.CallOption;
import io.balsa.client.FenceLostException;
import io.balsa.client.Held;
import io.balsa.client.Lease;
import io.balsa.client.LeaseInfo;
import io.balsa.client.LeasePage;
import io.balsa.client.PutResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Faults of one client, while the others keep working. */
@BalsaCluster(nodes = 3, electionTimeoutMillis = 2_000)
@Timeout(120)
final class ClientFaultsIT {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration LONG_TTL = Duration.ofHours(1);

    @Test
    void delayedWriteOfAFormerHolderIsRejected(TestCluster cluster) {
        try (BalsaClient former = cluster.newClient();
                Held held = former.lock("report").ttl(LONG_TTL).acquire(LONG)) {
            cluster.disconnect(former);
            CompletableFuture<PutResult> late = former.putAsync("report", "stale", CallOption.fence(held));
            cluster.endLeases(former);
            try (Held next = cluster.client().lock("report").tryAcquire().orElseThrow()) {
                cluster.client().put("report", "fresh", CallOption.fence(next));
                assertThat(held.isAlive())
                        .as("the former holder has not noticed")
                        .isTrue();
                cluster.reconnect(former);

                assertThatThrownBy(late::join).hasCauseInstanceOf(FenceLostException.class);
                assertThat(former.get("report").orElseThrow().valueText()).isEqualTo("fresh");
            }
        }
    }

    @Test
    void disconnectedClientReachesNoServerUntilTheClusterIsHealed(TestCluster cluster) {
        try (BalsaClient isolated = cluster.newClient();
                BalsaClient other = cluster.newClient();
                Held held = isolated.lock("isolated").ttl(Duration.ofSeconds(6)).acquire(LONG)) {
            cluster.disconnect(isolated);

            assertThat(held.lost()).succeedsWithin(LONG);
            other.put("isolated", "written");
            assertThatThrownBy(() -> isolated.get("isolated", CallOption.deadline(Duration.ofSeconds(1))))
                    .isInstanceOf(BalsaException.class);
            cluster.heal();
            assertThat(isolated.get("isolated")).isPresent();
        }
    }

    @Test
    void endingLeasesAffectsEveryKindOfLeaseButNoOtherClient(TestCluster cluster) {
        try (BalsaClient other = cluster.newClient();
                Lease kept = other.lease(LONG_TTL)) {
            BalsaClient victim = cluster.newClient();
            long first;
            try (victim) {
                first = victim.lease(LONG_TTL).id();
                victim.endLease(victim.lease(LONG_TTL).id());
                victim.lock("all").ttl(LONG_TTL).acquire(LONG);
                victim.semaphore("all", 1).ttl(LONG_TTL).acquire(LONG);
            }
            cluster.endLeases(victim);

            assertThat(other.listLeases(null).items())
                    .map(LeasePage.Item::lease)
                    .map(LeaseInfo::id)
                    .contains(kept.id())
                    .allMatch(id -> id < first);
        }
    }

    @Test
    void faultsNeedAClientWithItsOwnConnections(TestCluster cluster) {
        assertThatThrownBy(() -> cluster.disconnect(cluster.client()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("newClient");
    }
}
