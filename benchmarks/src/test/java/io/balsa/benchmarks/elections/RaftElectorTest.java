package io.balsa.benchmarks.elections;

import static io.balsa.benchmarks.elections.Worlds.assertAtMost;
import static io.balsa.benchmarks.elections.Worlds.assertMedianAtLeast;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("extended")
class RaftElectorTest {
    private static final long SECOND = World.SECOND;

    /** An old leader and a new one may overlap by the time that a message takes. */
    private static final long MOMENT = SECOND / 100;

    @ParameterizedTest
    @EnumSource(
            value = Scenario.class,
            names = {"CLOCK"},
            mode = EnumSource.Mode.EXCLUDE)
    void twoLeadersNeverOverlapLongerThanOneMessageDelay(Scenario scenario) {
        assertAtMost(Worlds.of(Algorithm.RAFT, scenario), Measure.TWO_LEADERS_MICROS, MOMENT);
    }

    @ParameterizedTest
    @EnumSource(Scenario.class)
    void termAsFencingTokenRejectsCommandsOfAnOldLeader(Scenario scenario) {
        Tally tally = Worlds.of(Algorithm.RAFT_OF_FIGURE_2, scenario);
        assertAtMost(tally, Measure.OLD_ORDERS_DONE_IN_SPITE_OF_FENCE, 0);
    }

    @Test
    void followerThatReceivesNoMessagesDoesNotDeposeTheLeader() {
        assertAtMost(Worlds.of(Algorithm.RAFT, Scenario.DEAF), Measure.WITHOUT_LEADER_MICROS, 0);
    }

    @Test
    void withoutPreVoteFollowerThatReceivesNoMessagesDeposesTheLeader() {
        assertMedianAtLeast(
                Worlds.of(Algorithm.RAFT_WITHOUT_PRE_VOTE, Scenario.DEAF), Measure.WITHOUT_LEADER_MICROS, SECOND);
    }

    @Test
    void withoutLeaderStickinessPartialPartitionCausesRepeatedElections() {
        assertAtMost(Worlds.of(Algorithm.RAFT, Scenario.BRIDGE), Measure.TWO_LEADERS_MICROS, 0);
        Tally tally = Worlds.of(Algorithm.RAFT_WITHOUT_STICKINESS, Scenario.BRIDGE);
        assertThat(tally.percentWith(Measure.TWO_LEADERS_MICROS)).isGreaterThan(50);
    }

    @Test
    void withoutCheckQuorumPartitionedLeaderDoesNotStepDown() {
        assertMedianAtLeast(
                Worlds.of(Algorithm.RAFT_WITHOUT_CHECK_QUORUM, Scenario.PARTITION), Measure.TWO_LEADERS_MICROS, SECOND);
    }

    @Test
    void preVotesAreSentUnlessDisabled() {
        assertThat(Worlds.labels(Worlds.record(Algorithm.RAFT, Scenario.CRASH, 5, 7)))
                .anyMatch(label -> label.startsWith("pre-vote"));
        assertThat(Worlds.labels(Worlds.record(Algorithm.RAFT_WITHOUT_PRE_VOTE, Scenario.CRASH, 5, 7)))
                .isNotEmpty()
                .noneMatch(label -> label.startsWith("pre-vote"));
    }
}
