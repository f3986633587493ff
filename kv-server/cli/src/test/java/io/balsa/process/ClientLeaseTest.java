package io.balsa.process;

import static io.balsa.client.Txn.put;
import static io.balsa.client.Txn.when;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Lease;
import io.balsa.client.LeaseInfo;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The Java client's leases against real servers, whose leader is killed. */
@Tag("slow")
final class ClientLeaseTest {
    /** Long enough for a busy machine to elect a leader within two thirds of it. */
    private static final Duration TTL = Duration.ofSeconds(12);

    private static final Duration LATE_MAX = Duration.ofSeconds(30);

    @Test
    @Timeout(300)
    void leaseSurvivesLeaderChangesAndExpiresAfterItsClientCloses() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start("client-lease", 3, "standard");
                BalsaClient reader = client(cluster)) {
            BalsaClient owner = client(cluster);
            Lease closed = owner.lease(TTL);
            Lease left = owner.lease(TTL);
            owner.put("closed/a", "x", CallOption.lease(closed));
            owner.commit(when().then(put("closed/b", "x", closed), put("left", "x", left)));
            assertThat(reader.get("closed/b")).isPresent();

            ServerProcess leader = cluster.awaitLeader();
            leader.kill();
            long killedAtNanos = System.nanoTime();
            await().atMost(TTL.multipliedBy(3)).until(() -> System.nanoTime() - killedAtNanos > 2 * TTL.toNanos());
            assertThat(closed.isAlive()).as(closed.toString()).isTrue();
            LeaseInfo info = reader.leaseInfo(closed.id());
            assertThat(info.keys()).isEqualTo(2);
            assertThat(info.ttl()).isEqualTo(TTL);

            closed.close();
            await().atMost(TTL.dividedBy(2))
                    .until(() -> reader.get("closed/a").isEmpty()
                            && reader.get("closed/b").isEmpty());
            assertThat(reader.get("left")).isPresent();

            // As if the program were killed: nobody ends the lease, and nobody renews it.
            long closedAtNanos = System.nanoTime();
            owner.close();
            assertThat(left.isAlive()).isFalse();
            await().atMost(TTL.plus(LATE_MAX)).until(() -> reader.get("left").isEmpty());
            assertThat(System.nanoTime() - closedAtNanos)
                    .as("nanoseconds; at least what was left after the last renewal")
                    .isGreaterThan(TTL.toNanos() / 3);
        }
    }

    private static BalsaClient client(ProcessCluster cluster) {
        return BalsaClient.builder()
                .endpoints(cluster.servers().stream()
                        .map(server -> server.http().toString())
                        .toList())
                .deadline(Duration.ofSeconds(60))
                .build();
    }
}
