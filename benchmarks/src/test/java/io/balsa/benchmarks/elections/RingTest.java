package io.balsa.benchmarks.elections;

import static io.balsa.benchmarks.elections.Worlds.assertAtMost;
import static io.balsa.benchmarks.elections.Worlds.assertMedianAtLeast;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RingTest {
    private static final long SECOND = World.SECOND;

    @Test
    void onlyTheHighestCandidateIdCirclesTheRing() {
        Recording recording = Worlds.record(Algorithm.RING, Scenario.CRASH, 5, 7);
        List<Recording.Arrow> greatest = recording.arrows().stream()
                .filter(arrow -> arrow.label().equals("candidate 4"))
                .toList();
        // From 4 to 5, which is dead, then past it to 1, and on until it comes back.
        assertThat(greatest).extracting(Recording.Arrow::to).containsExactly(5, 1, 2, 3, 4);
        assertThat(Worlds.labels(recording)).filteredOn("candidate 1"::equals).hasSize(1);
    }

    @Test
    void electionSkipsADeadNodeWithinTwoSeconds() {
        assertAtMost(Worlds.of(Algorithm.RING, Scenario.CRASH, 9), Measure.WAIT_MICROS, 2 * SECOND);
    }

    @Test
    void partitionedRingElectsTwoLeadersAndConvergesAfterHealing() {
        Tally tally = Worlds.of(Algorithm.RING, Scenario.PARTITION);
        assertMedianAtLeast(tally, Measure.TWO_LEADERS_MICROS, SECOND);
        assertAtMost(tally, Measure.WAIT_MICROS, 6 * SECOND);
        assertThat(tally.percentWith(Measure.OLD_ORDERS_DONE)).isEqualTo(100);
    }
}
