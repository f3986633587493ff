package io.balsa.benchmarks.elections;

import static io.balsa.benchmarks.elections.Worlds.assertAtMost;
import static io.balsa.benchmarks.elections.Worlds.assertMedianAtLeast;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class StoreRecipesTest {
    private static final long SECOND = World.SECOND;

    @Test
    void leaderFailureWakesOneWaiterWithAQueueAndAllWithAHerd() {
        assertThat(woken(Algorithm.QUEUE, "lock granted")).isEqualTo(1);
        assertThat(woken(Algorithm.HERD, StoreClient.FREE)).isEqualTo(8);
    }

    private static int woken(Algorithm algorithm, Object news) {
        return Collections.frequency(Worlds.labels(Worlds.record(algorithm, Scenario.CRASH, 9, 1)), news);
    }

    @Test
    void partitionedHolderStopsBeforeTheLockIsReassigned() {
        assertAtMost(Worlds.of(Algorithm.QUEUE, Scenario.PARTITION), Measure.TWO_LEADERS_MICROS, 0);
        assertAtMost(Worlds.of(Algorithm.LEASE, Scenario.PARTITION), Measure.TWO_LEADERS_MICROS, 0);
    }

    @Test
    void clockDriftLetsLeaseBasedLeadersOverlap() {
        assertMedianAtLeast(Worlds.of(Algorithm.LEASE, Scenario.CLOCK), Measure.TWO_LEADERS_MICROS, SECOND / 10);
        assertThat(Worlds.of(Algorithm.QUEUE, Scenario.CLOCK).percentWith(Measure.TWO_LEADERS_MICROS))
                .isGreaterThan(30);
    }

    @Test
    void pausedClientGoLeaderOverlapsWithItsSuccessor() {
        assertMedianAtLeast(Worlds.of(Algorithm.LEASE, Scenario.PAUSE), Measure.TWO_LEADERS_MICROS, SECOND / 2);
        assertAtMost(Worlds.of(Algorithm.QUEUE, Scenario.PAUSE), Measure.TWO_LEADERS_MICROS, 0);
    }

    @ParameterizedTest
    @EnumSource(
            value = Algorithm.class,
            names = {"LEASE", "QUEUE", "HERD"})
    void fencingTokenRejectsCommandsOfAPausedLeader(Algorithm algorithm) {
        Tally tally = Worlds.of(algorithm, Scenario.PAUSE);
        assertThat(tally.percentWith(Measure.OLD_ORDERS_DONE)).isGreaterThan(90);
        assertThat(tally.percentWith(Measure.OLD_ORDERS_REFUSED)).isGreaterThan(90);
        assertAtMost(tally, Measure.OLD_ORDERS_DONE_IN_SPITE_OF_FENCE, 0);
    }
}
