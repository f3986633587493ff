package io.balsa.client.internal.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.ManualClock;
import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.net.HttpTransport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs surveys of two endpoints in virtual time. A cluster named "leftover" has no leader. */
final class ClusterSurveyTest {
    private static final Endpoint FIRST = Endpoint.parse("http://127.0.0.1:1");
    private static final Endpoint SECOND = Endpoint.parse("http://127.0.0.1:2");

    private final ManualClock clock = new ManualClock();
    private final Endpoints endpoints = new Endpoints(List.of(FIRST, SECOND), false, true, clock::nanoTime);
    private final ClusterSurvey survey = new ClusterSurvey(endpoints, new Transport(), clock, () -> {});
    private Map<Endpoint, String> served = Map.of();
    private int queries;

    @BeforeEach
    void meetOwnCluster() {
        assertThat(endpoints.cluster().check(FIRST, "own", true)).isNull();
    }

    /** The client meets the cluster at the first endpoint once, and then some time passes. */
    private void meet(String first, String second, int millis) {
        served = Map.of(FIRST, first, SECOND, second);
        var _ = survey.met(first);
        for (int passed = 0; passed < millis; passed += 50) {
            clock.advance(Duration.ofMillis(50));
        }
    }

    @Test
    void followsAClusterThatWasNeverSeenBesideItsOwn() {
        meet("leftover", "leftover", 1_000);
        meet("other", "other", 5_000);

        assertThat(endpoints.cluster().uuid()).isEqualTo("other");
    }

    @Test
    void staysWhileItsOwnClusterRespondsWithoutALeader() {
        meet("other", "other", 1_000);
        assertThat(endpoints.cluster().check(SECOND, "own", false)).isNull();
        meet("other", "other", 2_300);

        assertThat(survey.met("other")).contains("still responds");
    }

    @ParameterizedTest
    @CsvSource({"leftover, 1000", "leftover, 3200", "other, 1000", "other, 3200"})
    void sightingCountsDuringAndJustAfterAnotherSurvey(String earlier, int millis) {
        meet(earlier, "third", millis);
        meet("other", "own", 2_000);
        meet("other", "other", 5_000);

        assertThat(endpoints.cluster().uuid()).isEqualTo("own");
        assertThat(survey.met("other")).contains("beside its own");
    }

    @Test
    void responseToARequestForTheReplacedClusterIsASighting() {
        Cluster replaced = endpoints.cluster();
        endpoints.onOtherCluster(survey::met);
        meet("restored", "restored", 5_000);
        served = Map.of(FIRST, "other", SECOND, "restored");

        assertThat(replaced.check(SECOND, "restored", true)).endsWith("not to own");
        assertThat(replaced.check(FIRST, "other", true)).contains("does not follow");
        clock.advance(Duration.ZERO);

        assertThat(survey.met("other")).contains("beside its own");
    }

    @Test
    void manyClustersCauseFewQueries() {
        for (int i = 0; i < 1_000; i++) {
            meet("other" + i, "leftover", 0);
        }
        meet("leftover", "leftover", 60_000);
        assertThat(queries).isLessThan(1_000);

        meet("restored", "restored", 5_000);
        assertThat(endpoints.cluster().uuid()).isEqualTo("restored");
    }

    private final class Transport implements HttpTransport {
        @Override
        public Exchange open(Endpoint endpoint, Request request) {
            queries++;
            String uuid = Objects.requireNonNull(served.get(endpoint));
            var _ = Objects.requireNonNull(request.cluster()).check(endpoint, uuid, !uuid.equals("leftover"));
            return new Answered(CompletableFuture.completedFuture(new Reply(204, "", "", new byte[0])));
        }

        @Override
        public HttpTransport.Stream stream(Endpoint endpoint, Request request) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {}
    }

    private record Answered(CompletableFuture<HttpTransport.Reply> reply) implements HttpTransport.Exchange {
        @Override
        public void start() {}

        @Override
        public boolean maybeSent() {
            return true;
        }

        @Override
        public void abort() {}

        @Override
        public boolean abortUnsent(String why) {
            return false;
        }
    }
}
