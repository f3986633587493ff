package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** How servers find out that one of them has made something else of the same entries, on the core alone. */
class StateComparisonTest {
    private static final int A_FEW_HEARTBEATS = 4 * TestCluster.CONFIG.heartbeatTicks();

    private final TestCluster cluster = new TestCluster(3);

    private @Nullable Divergence own(int server) {
        return cluster.raft(server).digests().ownDivergence();
    }

    private List<Divergence> found(int leader) {
        return cluster.raft(leader).digests().takeDivergences();
    }

    private void lead() {
        cluster.elect(1);
        cluster.propose(1, "x");
        cluster.run(A_FEW_HEARTBEATS);
    }

    @Test
    void serversConfirmMatchingStateHashesWithoutNewWrites() {
        lead();
        for (TestCluster.Server server : cluster.servers()) {
            assertThat(server.raft.digests().lastMatchedIndex())
                    .as("%s", server.id)
                    .isEqualTo(2);
            assertThat(server.raft.digests().comparisons()).isPositive();
            assertThat(server.raft.digests().ownDivergence()).isNull();
        }
        assertThat(found(1)).isEmpty();
    }

    @Test
    void onlyTheDivergedFollowerIsDetectedAtTheNextEntry() {
        lead();
        cluster.server(3).hashError = 7;
        cluster.propose(1, "y");
        cluster.run(A_FEW_HEARTBEATS);
        assertThat(own(3)).isEqualTo(new Divergence(3, Map.of(new NodeId(3), 100L), 93L));
        assertThat(own(1)).isNull();
        assertThat(own(2)).isNull();
        assertThat(found(1)).last().satisfies(divergence -> {
            assertThat(divergence.index()).isEqualTo(3);
            assertThat(divergence.diverged()).containsExactly(new NodeId(3));
        });
        assertThat(cluster.raft(1).digests().differences()).isEqualTo(1);
    }

    @Test
    void followerDoesNotDeclareItselfDivergedBeforeTheLeaderKnows() {
        lead();
        cluster.server(3).hashError = 7;
        cluster.cut(3, 1);
        cluster.propose(1, "y");
        cluster.run(A_FEW_HEARTBEATS);
        assertThat(cluster.raft(2).digests().lastMatchedIndex())
                .as("a majority has agreed")
                .isEqualTo(3);
        assertThat(own(3)).isNull();
        cluster.heal();
        cluster.run(A_FEW_HEARTBEATS);
        assertThat(own(3)).isNotNull();
        assertThat(cluster.raft(1).digests().differences()).isEqualTo(1);
    }

    @Test
    void divergedLeaderDetectsItsOwnDivergence() {
        lead();
        cluster.server(1).hashError = 7;
        cluster.propose(1, "y");
        cluster.run(A_FEW_HEARTBEATS);
        assertThat(own(1)).isEqualTo(new Divergence(3, Map.of(new NodeId(1), 100L), 93L));
        assertThat(own(2)).isNull();
        assertThat(own(3)).isNull();
    }

    @Test
    void divergenceOfARestartedServerIsDetectedWithoutNewWrites() {
        lead();
        cluster.crash(3);
        cluster.server(3).hashError = 7;
        cluster.restart(3);
        cluster.run(A_FEW_HEARTBEATS);
        assertThat(own(3)).isNotNull();
        assertThat(own(1)).isNull();
    }

    /** Whoever is filled from it agrees with it, and the two would be a majority. */
    @Test
    void leaderSendsNoSnapshotWhileAFollowerReportsADifferentStateHash() {
        lead();
        cluster.isolate(3);
        cluster.server(1).hashError = 7;
        lackWhatTheLeaderNoLongerHas();
        assertThat(cluster.raft(3).lastLog().index()).isEqualTo(2);
        assertThat(own(2)).isNull();
        assertThat(found(1)).isNotEmpty();
    }

    @Test
    void leaderSendsSnapshotsToLaggingFollowersWhenStateHashesMatch() {
        lead();
        cluster.isolate(3);
        lackWhatTheLeaderNoLongerHas();
        assertThat(cluster.raft(3).lastCompacted().index()).isEqualTo(3);
    }

    @Test
    void snapshotsResumeWhenAMajorityAgreesOnTheStateAgain() {
        lead();
        cluster.isolate(3);
        cluster.server(2).hashError = 7;
        cluster.propose(1, "y");
        cluster.run(A_FEW_HEARTBEATS);
        assertThat(found(1)).last().extracting(Divergence::majorityHash).isNull();
        cluster.server(2).hashError = 0;
        cluster.propose(1, "z");
        cluster.run(A_FEW_HEARTBEATS + 10 * TestCluster.CONFIG.electionTicksMax()); // After a while it asks again.
        cluster.compact(1, 4);
        cluster.heal();
        cluster.run(A_FEW_HEARTBEATS);
        assertThat(cluster.raft(3).lastCompacted().index()).isEqualTo(4);
    }

    /** Without them there is no majority that could take the new disks in, and without that nobody would be filled. */
    @Test
    void snapshotsResumeAfterDivergedServersAreWiped() {
        TestCluster five = new TestCluster(5);
        five.elect(1);
        five.propose(1, "x");
        five.run(A_FEW_HEARTBEATS);
        five.isolate(4);
        five.isolate(5);
        five.server(2).hashError = 7;
        five.server(3).hashError = 7;
        five.propose(1, "y");
        five.run(A_FEW_HEARTBEATS);
        five.compact(1, 3);
        five.heal();
        five.run(A_FEW_HEARTBEATS);
        assertThat(five.raft(4).lastCompacted())
                .as("it may be the leader that is wrong")
                .isEqualTo(EntryId.NONE);

        five.server(2).hashError = 0;
        five.server(3).hashError = 0;
        five.wipe(2, "second");
        five.wipe(3, "second");
        five.run(10 * TestCluster.CONFIG.electionTicksMax());
        assertThat(five.raft(1).membership().voters()).hasSize(5);
        assertThat(five.raft(1).commitIndex())
                .isEqualTo(five.raft(4).commitIndex())
                .isEqualTo(five.raft(1).lastLog().index());
    }

    private void lackWhatTheLeaderNoLongerHas() {
        cluster.propose(1, "y");
        cluster.run(A_FEW_HEARTBEATS);
        cluster.compact(1, 3);
        cluster.heal();
        cluster.run(A_FEW_HEARTBEATS);
    }

    @Test
    void threeDifferentStateHashesReportDivergenceWithoutBlamingAServer() {
        lead();
        cluster.server(2).hashError = 7;
        cluster.server(3).hashError = 8;
        cluster.propose(1, "y");
        cluster.run(A_FEW_HEARTBEATS);
        for (int server = 1; server <= 3; server++) {
            assertThat(own(server)).as("n%d", server).isNull();
        }
        assertThat(found(1)).last().satisfies(divergence -> {
            assertThat(divergence.majorityHash()).isNull();
            assertThat(divergence.diverged()).isEmpty();
            assertThat(divergence.hashes()).hasSize(3);
        });
    }

    @Test
    void twoServersThatDifferRaiseAnAlarmWithoutBlamingEither() {
        TestCluster two = new TestCluster(2);
        two.elect(1);
        two.server(2).hashError = 7;
        two.propose(1, "y");
        two.run(A_FEW_HEARTBEATS);
        assertThat(two.raft(1).digests().ownDivergence()).isNull();
        assertThat(two.raft(2).digests().ownDivergence()).isNull();
        assertThat(two.raft(1).digests().takeDivergences()).isNotEmpty();
        two.propose(1, "z");
        two.run(A_FEW_HEARTBEATS + 10 * TestCluster.CONFIG.electionTicksMax());
        assertThat(two.raft(1).digests().takeDivergences())
                .as("after a while it asks again")
                .last()
                .extracting(Divergence::index)
                .isEqualTo(3L);
    }

    @Test
    void learnerStateHashIsComparedButDoesNotCountTowardsTheMajority() {
        TestCluster four = new TestCluster(
                3, 4, TestCluster.CONFIG, new TestCluster.Watcher() {}, TestCluster.StaggeredTimeouts::new);
        four.elect(1);
        four.change(1, new MembershipChange.Add(TestCluster.learner(4, Member.Role.LEARNER)), 0);
        four.run(A_FEW_HEARTBEATS);
        four.server(3).hashError = 7;
        four.server(4).hashError = 7;
        four.cut(2, 1);
        four.propose(1, "y");
        four.run(A_FEW_HEARTBEATS);
        assertThat(four.raft(1).digests().takeDivergences())
                .isNotEmpty()
                .allSatisfy(divergence -> assertThat(divergence.majorityHash())
                        .as("one voter and a learner are no majority, nor is one voter")
                        .isNull());
        four.heal();
        four.run(A_FEW_HEARTBEATS);
        assertThat(four.raft(3).digests().ownDivergence()).isNotNull();
        assertThat(four.raft(4).digests().ownDivergence()).isNotNull();
        assertThat(four.raft(1).digests().ownDivergence()).isNull();
        assertThat(four.raft(2).digests().ownDivergence()).isNull();
    }

    @Test
    void delayedOrDuplicateMajorityHashDoesNotMarkAHealthyServerAsDiverged() {
        lead();
        cluster.server(3).hashError = 7;
        cluster.propose(1, "y");
        for (int i = 0; i < A_FEW_HEARTBEATS; i++) {
            cluster.tick(1, 1);
            cluster.deliver(envelope -> envelope.message() instanceof Message.AppendEntriesReply);
            cluster.deliver(envelope -> envelope.message() instanceof Message.AppendEntries append
                    && append.majorityDigest().index() < 3);
        }
        List<Envelope> verdicts = cluster.take(envelope -> envelope.to().equals(new NodeId(3)));
        assertThat(verdicts)
                .extracting(Envelope::message)
                .anyMatch(message -> message instanceof Message.AppendEntries append
                        && append.majorityDigest().index() == 3);
        cluster.server(3).hashError = 0;
        cluster.wipe(3, "wiped");
        cluster.run(A_FEW_HEARTBEATS);
        cluster.deliver(verdicts);
        cluster.deliver(verdicts);
        cluster.propose(1, "z");
        cluster.run(A_FEW_HEARTBEATS);
        assertThat(own(3)).isNull();
        assertThat(cluster.raft(3).digests().lastMatchedIndex()).isPositive();
    }
}
