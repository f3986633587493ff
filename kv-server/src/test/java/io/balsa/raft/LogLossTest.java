package io.balsa.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower restarts without an entry that it has acknowledged. */
final class LogLossTest {
    private static final NodeId DAMAGED = new NodeId(3);
    private static final int HEARTBEATS = 3 * TestCluster.CONFIG.heartbeatTicks();
    private static final int ELECTIONS = 6 * TestCluster.CONFIG.electionTicksMax();

    private static TestCluster elected(int size) {
        TestCluster cluster = new TestCluster(size);
        cluster.elect(1);
        cluster.run(HEARTBEATS);
        return cluster;
    }

    private static void acknowledgeAndLose(TestCluster cluster) {
        cluster.propose(1, "x");
        cluster.settle();
        cluster.server(3).disk.loseLastEntry();
        cluster.restart(3);
    }

    @Test
    void followerIsToldAndRejoinsWithANewDirectory() {
        TestCluster cluster = elected(3);
        acknowledgeAndLose(cluster);

        cluster.run(HEARTBEATS);
        assertThat(cluster.raft(3).lostIndex()).isEqualTo(2);
        assertThat(cluster.raft(1).replication().hasLostEntries(DAMAGED)).isTrue();

        cluster.wipe(3, "second");
        cluster.step(1, 3, new Message.LogLost(1, 2, ""));
        assertThat(cluster.raft(3).mayVote()).isFalse();
        cluster.run(ELECTIONS);
        assertThat(cluster.raft(3).lostIndex()).isZero();
        assertThat(cluster.raft(3).lastLog()).isEqualTo(cluster.raft(1).lastLog());
        assertThat(cluster.raft(1).membership().member(DAMAGED))
                .isEqualTo(new Member(DAMAGED, Member.Role.VOTER, "second", ""));
    }

    @Test
    void permanentLearnerStaysOneWithANewDirectory() {
        TestCluster cluster = elected(3);
        cluster.change(1, new MembershipChange.Remove(DAMAGED), MembershipChange.ANY_REVISION);
        cluster.run(HEARTBEATS);
        cluster.change(
                1,
                new MembershipChange.Add(TestCluster.learner(3, Member.Role.LEARNER)),
                MembershipChange.ANY_REVISION);
        cluster.run(HEARTBEATS);

        cluster.wipe(3, "second");
        cluster.run(ELECTIONS);
        assertThat(cluster.raft(3).lastLog()).isEqualTo(cluster.raft(1).lastLog());
        assertThat(cluster.raft(1).membership().member(DAMAGED))
                .isEqualTo(new Member(DAMAGED, Member.Role.LEARNER, "second", ""));
    }

    @Test
    void followerThatIgnoresTheNoticeNeitherHoldsTheLogNorCountsTowardsTheQuorum() {
        TestCluster cluster = elected(3);
        acknowledgeAndLose(cluster);
        cluster.propose(1, "y");
        cluster.run(ELECTIONS);
        assertThat(cluster.raft(1).replication().neededIndex()).isEqualTo(3);

        cluster.crash(2);
        cluster.run(TestCluster.CONFIG.electionTicksMin() + 1);
        assertThat(cluster.leaders()).isEmpty();
    }

    @Test
    void followersThatTheMajorityNeedsGetTheirEntriesAgain() {
        TestCluster cluster = elected(3);
        acknowledgeAndLose(cluster);
        cluster.server(2).disk.loseLastEntry();
        cluster.restart(2);

        assertRepairedInPlace(cluster, 2, 3);
    }

    @Test
    void followerKeepsItsStoreIfTheOtherOneHasJustCrashed() {
        TestCluster cluster = elected(3);
        acknowledgeAndLose(cluster);
        cluster.crash(2);

        assertRepairedInPlace(cluster, 3);
    }

    private static void assertRepairedInPlace(TestCluster cluster, int... followers) {
        cluster.run(ELECTIONS);
        for (int follower : followers) {
            assertThat(cluster.raft(follower).lostIndex()).isZero();
            assertThat(cluster.raft(follower).lastLog()).isEqualTo(new EntryId(2, 1));
        }
        assertThat(cluster.leaders()).containsExactly(1);
    }

    @Test
    void lossIsDetectedIfTheOlderCopyEndsInUncommittedEntries() {
        TestCluster cluster = new TestCluster(3);
        List.of(1, 2, 3).forEach(id -> cluster.setHistory(id, 1, 1));
        cluster.elect(1);
        cluster.run(HEARTBEATS);

        cluster.setHistory(3, 1, 1, 1, 1, 1);
        cluster.restart(3);
        cluster.run(HEARTBEATS);

        assertThat(cluster.raft(3).lostIndex()).isEqualTo(2);
    }

    @Test
    void lostAcknowledgementCommitsNothing() {
        TestCluster cluster = elected(5);
        cluster.propose(1, "x");
        List<Envelope> delayed = cluster.take(envelope -> envelope.to().value() == 2);
        cluster.drop(envelope -> envelope.to().value() > 3);
        List.of(2, 4, 5).forEach(other -> cluster.cut(1, other));
        cluster.settle();
        cluster.server(3).disk.loseLastEntry();
        cluster.restart(3);
        for (int round = 0; round < 2; round++) {
            cluster.readIndex(1);
            cluster.settle();
        }

        cluster.deliver(delayed);
        cluster.settle();
        assertThat(cluster.raft(1).replication().matchIndexOf(new NodeId(2))).isEqualTo(2);
        assertThat(cluster.raft(1).commitIndex()).isEqualTo(1);
    }

    @Test
    void delayedRejectionsProveNoLoss() {
        TestCluster cluster = elected(3);
        cluster.propose(1, "x");
        cluster.drop(envelope -> envelope.to().equals(DAMAGED));
        cluster.propose(1, "y");
        cluster.deliver(envelope -> envelope.to().equals(DAMAGED));
        List<Envelope> rejections = cluster.take(envelope -> envelope.from().equals(DAMAGED));
        assertThat(rejections)
                .singleElement()
                .matches(
                        envelope -> envelope.message() instanceof Message.AppendEntriesReply reply && !reply.success());
        cluster.run(HEARTBEATS);

        cluster.isolate(3);
        for (int repetition = 0; repetition < 3; repetition++) {
            cluster.deliver(rejections);
            cluster.run(HEARTBEATS);
        }
        assertThat(cluster.raft(1).replication().hasLostEntries(DAMAGED)).isFalse();
        assertThat(cluster.raft(1).replication().matchIndexOf(DAMAGED)).isEqualTo(3);
    }
}
