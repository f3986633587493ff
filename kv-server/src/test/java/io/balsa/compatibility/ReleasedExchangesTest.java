package io.balsa.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.testkit.KvHttp;
import io.balsa.testkit.ServerProcess;
import io.balsa.testkit.compatibility.Build;
import io.balsa.testkit.compatibility.ClusterExchanges;
import io.balsa.testkit.compatibility.Exchange;
import io.balsa.testkit.compatibility.Releases;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Requests that a released server answered get the same answers today: each old field with its old meaning, and maybe more. */
final class ReleasedExchangesTest {
    /** Wrong results that have since been corrected, by release. */
    private static final Map<String, Set<String>> CORRECTED = Map.of(
            Releases.FIRST,
            Set.of(
                    // One tag for the JSON and for the bytes at the same target: a cache could take one for the other.
                    "GET /v1/kv/greeting: the header ETag was \"5\" and is \"5-raw\""));

    /** Limits that allow more today. */
    private static final Set<String> RAISED = Set.of(
            "GET /v1/limits: $.keyBytes was 480 and is 4096",
            "GET /v1/limits: $.appendPrefixBytes was 460 and is 4076",
            "GET /v1/limits: $.requestLineBytes was 8192 and is 49152");

    /** The default depends on the machine, and is between 12,000 and 20,000. */
    private static final Pattern CONNECTIONS_RAISED =
            Pattern.compile("GET /v1/limits: \\$\\.connections was \\d+ and is (1[2-9]\\d{3}|20000)");

    /** What there was not, and is today. */
    private static final Set<String> ADDED = Set.of("POST /v1/kv/greeting", "PUT /v1/kv/" + "k".repeat(481));

    @TempDir
    Path work;

    @Test
    @Tag("extended")
    void recordedRequestsOfTheNewestReleaseGetCompatibleResponses() throws Exception {
        recordedRequestsOfEachReleaseGetCompatibleResponses(Releases.NEWEST);
    }

    @ParameterizedTest
    @Tag("slow")
    @MethodSource("io.balsa.testkit.compatibility.Releases#older")
    void recordedRequestsOfEachReleaseGetCompatibleResponses(String commit) throws Exception {
        List<Exchange> recorded = Exchange.read(Releases.folder(commit).resolve("exchanges.http"));
        recorded.removeIf(exchange -> ADDED.contains(exchange.requestLine()));
        ServerProcess server =
                new Build("today", ServerProcess.java()).server("n1", work.resolve("data"), work.resolve("log"));
        Build.start(server);
        List<String> missing;
        try {
            // The journal reports an election 300 ms after its result, and the replay can be faster.
            KvHttp http = new KvHttp();
            Build.await(
                    "the election is recorded",
                    () -> http.read(server.http(), "/metrics").body().contains("balsa_elections_total"));
            missing = missing(recorded, Exchange.replay(recorded, server));
        } finally {
            server.terminate();
        }
        missing.removeAll(RAISED);
        missing.removeIf(CONNECTIONS_RAISED.asMatchPredicate());
        assertThat(missing).containsExactlyInAnyOrderElementsOf(CORRECTED.getOrDefault(commit, Set.of()));
    }

    @Test
    @Tag("slow")
    void recordedRequestsToFollowersAndLeaderlessServersGetCompatibleResponses() throws Exception {
        List<Exchange> follower = new ArrayList<>();
        List<Exchange> leaderless = new ArrayList<>();
        for (String commit : Releases.all()) {
            follower.addAll(Exchange.read(Releases.folder(commit).resolve(ClusterExchanges.FOLLOWER)));
            leaderless.addAll(Exchange.read(Releases.folder(commit).resolve(ClusterExchanges.LEADERLESS)));
        }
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
