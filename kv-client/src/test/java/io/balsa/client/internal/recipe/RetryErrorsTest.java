package io.balsa.client.internal.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Await;
import io.balsa.client.BalsaClient;
import io.balsa.client.FakeServer;
import io.balsa.client.LeaderElection;
import io.balsa.client.ManualClock;
import io.balsa.client.NotAppliedException;
import io.balsa.client.internal.support.OutageWarnings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

/** A candidate that cannot join its election reports the cause. */
final class RetryErrorsTest {
    private static final Logger LOG = Logger.getLogger(LeaderElection.class.getName());

    @Test
    void outageIsLoggedWithEachEndpointAndItsError() throws Exception {
        String first = FakeServer.refusedUrl();
        String second = FakeServer.refusedUrl();
        List<String> logged = new CopyOnWriteArrayList<>();
        LOG.setFilter(entry -> logged.add(entry.getLevel() + " " + entry.getMessage()));
        try (BalsaClient client = BalsaClient.builder()
                        .endpoints(first, second)
                        .deadline(Duration.ofMillis(500))
                        .build();
                LeaderElection election = client.elect("job", "", held -> {})) {
            Await.until(() -> !logged.isEmpty());
            assertThat(logged.get(0)).startsWith("WARNING lock job: cannot join the election; retrying: ");
            Await.until(() -> List.of(first, second, "refused").stream()
                    .allMatch(election.lastError().toString()::contains));
            assertThat(election.rejection()).isEmpty();
        } finally {
            LOG.setFilter(null);
        }
    }

    @Test
    void warningIsRepeatedPeriodicallyAndForANewCause() {
        ManualClock clock = new ManualClock();
        List<String> warnings = new ArrayList<>();
        RetryErrors errors = new RetryErrors(clock::nanoTime, new OutageWarnings(clock::nanoTime), warnings::add);
        errors.retrying(new NotAppliedException("deadline", "first"));
        errors.retrying(new NotAppliedException("deadline", "suppressed"));
        clock.advance(RetryErrors.WARNING_INTERVAL);
        errors.retrying(new NotAppliedException("deadline", "later"));
        errors.rejected(new NotAppliedException("forbidden", "different"));
        assertThat(warnings).map(text -> text.replaceFirst(".*: ", "")).containsExactly("first", "later", "different");
        assertThat(errors.rejection()).isPresent().isEqualTo(errors.last());
        errors.queued();
        assertThat(errors.rejection()).isEmpty();
        assertThat(errors.last()).isEmpty();
    }

    @Test
    void oneOutageIsOneWarningButEachRejectionIsLogged() {
        ManualClock clock = new ManualClock();
        OutageWarnings outage = new OutageWarnings(clock::nanoTime);
        List<String> warnings = new ArrayList<>();
        RetryErrors first = new RetryErrors(clock::nanoTime, outage, warnings::add);
        RetryErrors second = new RetryErrors(clock::nanoTime, outage, warnings::add);
        first.retrying(new NotAppliedException("deadline", "outage"));
        second.retrying(new NotAppliedException("unreachable", "same outage"));
        assertThat(second.last()).isPresent();
        first.queued();
        second.queued();
        second.retrying(new NotAppliedException("deadline", "next outage"));
        first.rejected(new NotAppliedException("forbidden", "rejection"));
        assertThat(warnings)
                .map(text -> text.replaceFirst(".*: ", ""))
                .containsExactly("outage", "next outage", "rejection");
    }
}
