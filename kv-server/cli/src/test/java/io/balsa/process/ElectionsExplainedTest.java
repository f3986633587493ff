package io.balsa.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.net.URI;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A cluster says afterwards, in a sentence, why its leader changed. */
@Tag("slow")
final class ElectionsExplainedTest {
    private static final Duration EXPLAINED_MAX = Duration.ofMinutes(1);

    private final KvHttp kv = new KvHttp();

    /** Of a busy machine more elections may be told than are made here: each of these is looked for among all. */
    @Test
    @Timeout(300)
    void electionReportNamesLeaderPauseKillOrTransferAsTheCause() throws Exception {
        try (ProcessCluster cluster = ProcessCluster.start("elections", 3, "standard")) {
            ServerProcess paused = cluster.awaitLeader();
            paused.pause();
            ServerProcess second = cluster.awaitLeader(cluster.othersThan(paused));
            assertThat(told(second.http()))
                    .as("a stopped server is named, and not waited for")
                    .contains("\"node\":\"" + paused.id());
            paused.resume();
            cluster.awaitReady(paused);
            explained(second.http(), "n. took over from " + paused.id() + " in term .*process was paused for .*");

            ServerProcess killed = cluster.awaitLeader();
            killed.kill();
            ServerProcess third = cluster.awaitLeader(cluster.othersThan(killed));
            explained(
                    third.http(),
                    "n. took over from " + killed.id() + " in term .*" + killed.id()
                            + "'s process closed its connection.*");
            killed.start();
            cluster.awaitReady(killed);

            ServerProcess heir = cluster.othersThan(cluster.awaitLeader()).get(0);
            await("a server takes over when it is told to")
                    .atMost(EXPLAINED_MAX)
                    .until(() -> {
                        URI leader = cluster.awaitLeader().http();
                        return kv.post(leader, "/v1/cluster/leader", "{\"target\":\"" + heir.id() + "\"}")
                                        .status()
                                == 200;
                    });
            explained(heir.http(), heir.id() + " took over from n. in term .* transferred leadership.*");

            assertThat(heir.terminate()).isZero();
            heir.start();
            cluster.awaitReady(heir);
            assertThat(kv.read(heir.http(), "/v1/cluster/elections?local&limit=1000")
                            .body())
                    .as("the journal outlives its process")
                    .contains("transferred leadership");
        }
    }

    private String told(URI server) throws Exception {
        return kv.read(server, "/v1/cluster/elections?limit=1000").body();
    }

    private void explained(URI server, String sentence) {
        Pattern explanation = Pattern.compile("\"explanation\":\"([^\"]*)\"");
        await().atMost(EXPLAINED_MAX)
                .untilAsserted(() -> assertThat(
                                explanation.matcher(told(server)).results().map(result -> result.group(1)))
                        .anyMatch(each -> each.matches(sentence)));
    }
}
