package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.Wait;
import io.balsa.testkit.compatibility.Build;
import io.balsa.testkit.compatibility.ClusterExchanges;
import io.balsa.testkit.compatibility.Exchange;
import io.balsa.testkit.compatibility.Releases;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Requests that the last release answered get the same answers today: each old field with its old meaning, and maybe more. */
final class ReleasedExchangesTest {
    /** The default depends on the machine, and is between 12,000 and 20,000. */
    private static final Pattern CONNECTIONS_RAISED =
            Pattern.compile("GET /v1/limits: \\$\\.connections was \\d+ and is (1[2-9]\\d{3}|20000)");

    private static final String SELECTORS_RAISED = "GET /v1/limits: $.watchSelectors was 16 and is 64";
    private static final String PIPELINING_LOWERED = "GET /v1/limits: $.pipelinedRequests was 16 and is 1";

    /** A new cluster's first leader raises the command version to today's floor. */
    private static final Pattern VERSION_RAISED = Pattern.compile(
            "GET /v1/(status|cluster\\S*): (\\S+\\.(commandVersion|membershipRevision)|the header ETag) was .*");

    @TempDir
    Path work;

    static List<String> scenarios() {
        return Releases.SCENARIOS;
    }

    @ParameterizedTest
    @Tag("extended")
    @MethodSource("scenarios")
    void recordedRequestsGetCompatibleResponses(String scenario) throws Exception {
        List<Exchange> recorded = Exchange.read(Releases.REQUESTS.resolve(scenario));
        ServerProcess server =
                new Build("today", ServerProcess.java()).server("n1", work.resolve("data"), work.resolve("log"));
        Build.start(server);
        List<String> missing;
        try {
            // The journal reports an election 300 ms after its result, and the replay can be faster.
            KvHttp http = new KvHttp();
            Wait.until(
                    "the election is recorded",
                    () -> http.read(server.http(), "/metrics").body().contains("balsa_elections_total"));
            missing = missing(recorded, Exchange.replay(recorded, server));
        } finally {
            server.terminate();
        }
        missing.removeIf(CONNECTIONS_RAISED
                .asMatchPredicate()
                .or(VERSION_RAISED.asMatchPredicate())
                .or(SELECTORS_RAISED::equals)
                .or(PIPELINING_LOWERED::equals));
        assertThat(missing).isEmpty();
    }

    @Test
    @Tag("slow")
    void recordedRequestsToFollowersAndLeaderlessServersGetCompatibleResponses() throws Exception {
        List<Exchange> follower = Exchange.read(Releases.REQUESTS.resolve(ClusterExchanges.FOLLOWER));
        List<Exchange> leaderless = Exchange.read(Releases.REQUESTS.resolve(ClusterExchanges.LEADERLESS));
        ClusterExchanges.Responses answers =
                new ClusterExchanges(follower, leaderless).replayOn(new Build("today", ServerProcess.java()), work);
        assertThat(missing(follower, answers.follower())).isEmpty();
        assertThat(missing(leaderless, answers.leaderless())).isEmpty();
    }

    private static List<String> missing(List<Exchange> recorded, List<Exchange> answers) {
        List<String> missing = new ArrayList<>();
        for (int i = 0; i < recorded.size(); i++) {
            missing.addAll(recorded.get(i).missingIn(answers.get(i)));
        }
        return missing;
    }
}
