package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.raft.PartialPartitions.Logs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A cluster with one-way link failures elects a stable leader that commits, if enough links remain. */
class PartialPartitionTest {
    @ParameterizedTest
    @EnumSource
    void threeServersElectALeaderInEveryOneWayPartitionThatAllowsOne(Logs logs) {
        // Of three pairs, each works both ways in 1 of 4 graphs: 64 - 27 graphs have one that does; three old leaders.
        assertThat(PartialPartitions.checkAllThreeServerGraphs(logs)).isEqualTo(3 * (64 - 27));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void fiveServersElectALeaderInSampledPartitionsThatAllowOne(Logs logs) {
        long seed = Long.getLong("balsa.seed", 5);
        System.out.println("PartialPartitionTest: -Dbalsa.seed=" + seed);
        assertThat(PartialPartitions.checkRandomFiveServerGraphs(2_000, seed, logs))
                .isGreaterThan(700);
    }
}
