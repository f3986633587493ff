package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.storage.StoreCopy;
import io.balsa.storage.state.TamperedState;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A server whose state is another one than the others have made of the same log: found by comparing, and set aside. */
@Tag("slow")
final class DivergenceTest {
    private static final Duration FOUND_MAX = Duration.ofSeconds(30);
    private static final Duration START_MAX = Duration.ofSeconds(90);

    @Test
    @Timeout(180)
    void divergedServerIsDetectedWithoutNewWrites() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.startSteady("divergence")) {
            ServerProcess leader = cluster.awaitLeader();
            cluster.kv().put(leader.http(), "a", "1");
            cluster.awaitSameRevision();
            for (ServerProcess server : cluster.servers()) {
                await("all servers know that they are equal")
                        .atMost(FOUND_MAX)
                        .until(() -> compared(cluster, server) == number(cluster, server, "lastApplied"));
            }
            ServerProcess wrong = cluster.othersThan(leader).get(0);
            assertThat(wrong.terminate()).isZero();
            TamperedState.flipABitOf("a", cluster.dataOf(wrong.id()));
            int loggedBefore = wrong.logged().length();
            wrong.start();
            long pid = wrong.pid();
            await("it has started")
                    .atMost(START_MAX)
                    .until(() -> wrong.logged().substring(loggedBefore).contains("serves HTTP"));
            await("it sets its store aside")
                    .atMost(FOUND_MAX)
                    .until(() -> wrong.logged().contains("quarantined its corrupt store"));
            assertThat(wrong.logged()).contains("has diverged from the majority of voters");
            // The leader says so, too, if that answer has reached it: the server does not wait for that before it
            // stops.
            String metrics = cluster.kv().read(leader.http(), "/metrics").body();
            assertThat(metrics).containsPattern("balsa_divergence_mismatches_total(\\{\\})? [0-9]");
            boolean heard = !metrics.matches("(?s).*balsa_divergence_mismatches_total(\\{\\})? 0.*");
            System.out.println("the leader has heard of it: " + heard);
            if (heard) {
                await("its log says so")
                        .untilAsserted(() -> assertThat(leader.logged())
                                .contains(
                                        "the servers' states differ",
                                        "[" + wrong.id() + "] will quarantine their stores"));
            }
            for (ServerProcess other : cluster.othersThan(wrong)) {
                assertThat(other.isAlive()).as("%s", other).isTrue();
            }
            cluster.awaitReady(wrong);
            cluster.kv().put(leader.http(), "b", "2");
            await("it is filled by the others, and equal")
                    .atMost(FOUND_MAX)
                    .until(() -> compared(cluster, wrong) == number(cluster, leader, "lastApplied"));
            cluster.awaitSameRevision();
            assertThat(wrong.pid()).as("the same process").isEqualTo(pid);
            assertThat(number(cluster, wrong, "setAsideStores")).isEqualTo(1);
            assertThat(cluster.kv()
                            .read(wrong.http(), "/v1/kv/a?consistency=stale")
                            .body())
                    .contains("\"value\":\"1\"");

            assertThat(wrong.terminate()).isZero();
            assertThat(StoreCopy.allIn(cluster.dataOf(wrong.id())).getLast().damage())
                    .as("recovery must not trust the quarantined state")
                    .anyMatch(damage -> damage.contains("differed from the majority's"));
        }
    }

    private static long compared(ProcessCluster cluster, ServerProcess server) {
        return number(cluster, server, "comparedIndex");
    }

    private static long number(ProcessCluster cluster, ServerProcess server, String field) {
        return Long.parseLong(cluster.status(server).getOrDefault(field, "-1"));
    }
}
