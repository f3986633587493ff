package io.balsa.benchmarks.elections;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("extended")
class WorldTest {
    private static final int PINNED_HASH = 1_724_723_195;

    @ParameterizedTest
    @EnumSource(Algorithm.class)
    void newLeaderIsElectedAfterTheLeaderCrashes(Algorithm algorithm) {
        Tally tally = Worlds.of(algorithm, Scenario.CRASH);
        Worlds.assertAtMost(tally, Measure.WAIT_MICROS, 4 * World.SECOND);
        Worlds.assertAtMost(tally, Measure.TWO_LEADERS_MICROS, 0);
        Worlds.assertMedianAtLeast(tally, Measure.WAIT_MICROS, World.SECOND / 2); // Nobody knows at once.
    }

    @ParameterizedTest
    @EnumSource(Algorithm.class)
    void theSameSeedGivesTheSameRun(Algorithm algorithm) {
        for (Scenario scenario : new Scenario[] {Scenario.LOSS, Scenario.FLAP}) {
            String first = Worlds.record(algorithm, scenario, 5, 11).toString();
            assertThat(Worlds.record(algorithm, scenario, 5, 11)).hasToString(first);
            assertThat(Worlds.record(algorithm, scenario, 5, 12).toString()).isNotEqualTo(first);
        }
    }

    /** Of the algorithms that are written here alone: a change of Balsa's Raft must not change this number. */
    @Test
    void simulationHashIsTheSameOnEveryJdk() {
        int hash = 0;
        for (Algorithm algorithm : new Algorithm[] {Algorithm.BULLY, Algorithm.BULLY_AS_TAUGHT, Algorithm.RING}) {
            for (Scenario scenario : Scenario.values()) {
                hash = 31 * hash
                        + Worlds.record(algorithm, scenario, 5, 1).toString().hashCode();
            }
        }
        assertThat(hash).isEqualTo(PINNED_HASH);
    }
}
