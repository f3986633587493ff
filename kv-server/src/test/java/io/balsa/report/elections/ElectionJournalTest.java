package io.balsa.report.elections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.node.Timeouts;
import io.balsa.raft.NodeId;
import io.balsa.raft.Transition;
import io.balsa.raft.Vote;
import io.balsa.raft.Vote.Verdict;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a server's journal keeps of elections, and how their stories are told. */
class ElectionJournalTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);
    private static final NodeId N3 = new NodeId(3);

    private long nowMillis = 10_000;

    /** One server's journal under the test's clock. */
    private final class Server {
        final NodeId id;
        final PauseHistory pauses = new PauseHistory();
        final PauseHistory commits = new PauseHistory();
        final TreeMap<Long, Election> saved = new TreeMap<>();
        ElectionJournal journal;

        Server(NodeId id) {
            this.id = id;
            this.journal = start();
        }

        ElectionJournal start() {
            journal = new ElectionJournal(
                    id,
                    Timeouts.LAN,
                    List.copyOf(saved.values()),
                    () -> nowMillis * 1_000_000,
                    () -> nowMillis,
                    pauses,
                    commits,
                    (election, amended) -> saved.put(election.number(), election));
            return journal;
        }

        void becomes(long term, String role, @Nullable NodeId leader, Transition.Trigger trigger) {
            journal.transition(new Transition(term, role, leader, trigger));
        }

        void follows(NodeId leader, long term) {
            journal.heardFromLeader(term); // The Raft loop reports messages before transitions.
            becomes(term, "follower", null, Transition.Trigger.HIGHER_TERM);
            becomes(term, "follower", leader, Transition.Trigger.FOUND_LEADER);
        }

        void wins(long term, NodeId voter) {
            becomes(term, "candidate", null, Transition.Trigger.PRE_VOTE_WON);
            journal.vote(new Vote(term, id, voter, false, Verdict.ASKED));
            journal.vote(new Vote(term, id, voter, false, Verdict.GRANTED));
            becomes(term, "leader", id, Transition.Trigger.ELECTION_WON);
        }

        void asks(long term, Transition.Trigger trigger, NodeId... voters) {
            becomes(term - 1, "pre-candidate", null, trigger);
            for (NodeId voter : voters) {
                journal.vote(new Vote(term, id, voter, true, Verdict.ASKED));
            }
        }

        Election last() {
            List<Election> all = journal.elections();
            return all.get(all.size() - 1);
        }
    }

    private final Server n1 = new Server(N1);
    private final Server n2 = new Server(N2);
    private final Server n3 = new Server(N3);

    /** n1 leads term 7. */
    private void calm() {
        n1.asks(7, Transition.Trigger.ELECTION_TIMEOUT, N2, N3);
        n1.wins(7, N2);
        n2.follows(N1, 7);
        n3.follows(N1, 7);
        pass(5_000);
        n2.journal.heardFromLeader(7);
        n3.journal.heardFromLeader(7);
    }

    private void pass(long millis) {
        nowMillis += millis;
        for (Server server : List.of(n1, n2, n3)) {
            server.journal.turn();
        }
    }

    private String story(long term, Server... servers) {
        List<Election> known = new ArrayList<>();
        Arrays.stream(servers).forEach(server -> known.addAll(server.journal.elections()));
        return ElectionSummary.byTerm(known).values().stream()
                .filter(story -> story.term() == term)
                .map(ElectionSummary::sentence)
                .findAny()
                .orElseThrow();
    }

    private void n2TakesOver(Transition.Trigger trigger) {
        n2.asks(8, trigger, N1, N3);
        n2.wins(8, N3);
        n3.journal.vote(new Vote(8, N2, N3, false, Verdict.GRANTED));
        n3.follows(N2, 8);
    }

    @Test
    void summaryReportsALeaderPauseOnlyIfTheOldLeaderRecordedIt() {
        calm();
        nowMillis += 187;
        n2TakesOver(Transition.Trigger.ELECTION_TIMEOUT);
        nowMillis += 225;
        n1.pauses.add(nowMillis * 1_000_000, 412_000_000);
        n1.follows(N2, 8);
        assertThat(story(8, n1, n2, n3))
                .isEqualTo("n2 took over from n1 in term 8: n1's process was paused for 412 ms; n3 voted for n2;"
                        + " 187 ms without a leader.");
        assertThat(n1.last().trigger()).isEqualTo(Election.Trigger.PAUSE);
        assertThat(n2.last().heartbeatAgeMillis()).isEqualTo(187);
        assertThat(n2.last().outcome()).isEqualTo("won");
        assertThat(story(8, n2, n3))
                .as("without n1's own word")
                .startsWith("n2 took over from n1 in term 8: n2 received no heartbeat from n1 for 187 ms; n3 voted");
    }

    @Test
    void deposedLeaderDoesNotMissItsOwnHeartbeat() {
        calm();
        n1.becomes(8, "follower", null, Transition.Trigger.HIGHER_TERM);
        pass(2_500);
        n1.asks(9, Transition.Trigger.ELECTION_TIMEOUT, N2, N3);
        n1.wins(9, N2);

        assertThat(story(9, n1)).contains("n1 had stepped down, and heard from no other leader");
    }

    @Test
    void distinguishesDiskStallClosedConnectionTransferAndLostQuorum() {
        calm();
        nowMillis += 200;
        n2TakesOver(Transition.Trigger.CONNECTION_CLOSED);
        assertThat(story(8, n2, n3)).contains("n1's process closed its connection; n3 voted for n2");
        n1.commits.add(nowMillis * 1_000_000, 900_000_000);
        n1.follows(N2, 8);
        assertThat(story(8, n1, n2, n3)).contains("n1's disk took 900 ms to complete a write");

        pass(1_000);
        n3.becomes(9, "candidate", null, Transition.Trigger.LEADER_TRANSFER);
        n3.becomes(9, "leader", N3, Transition.Trigger.ELECTION_WON);
        assertThat(story(9, n3)).contains("n3 took over from n2 in term 9: n2 transferred leadership");

        pass(1_000);
        n3.becomes(9, "follower", null, Transition.Trigger.NO_MAJORITY_CONTACT);
        n3.becomes(10, "follower", N3, Transition.Trigger.FOUND_LEADER);
        assertThat(n3.last().trigger()).isEqualTo(Election.Trigger.CHECK_QUORUM);
    }

    @Test
    void repeatedFailedPreVotesForOneTermShareOneRecordWithAnAttemptCount() {
        calm();
        for (int i = 0; i < 3; i++) {
            n3.asks(8, Transition.Trigger.CONNECTION_CLOSED, N1, N2);
            n3.journal.vote(new Vote(8, N3, N1, true, Verdict.REFUSED));
            n1.journal.vote(new Vote(8, N3, N1, true, Verdict.LEADER_ALIVE));
            n3.becomes(7, "follower", N1, Transition.Trigger.FOUND_LEADER);
            pass(10_000);
        }
        Election attempt = n3.last();
        assertThat(attempt.leader()).isNull();
        assertThat(attempt.attempts()).isEqualTo(2);
        assertThat(n3.saved).hasSize(2);
        assertThat(story(8, n1, n3))
                .isEqualTo("No winner was recorded for term 8: n1's process closed its connection;"
                        + " n1 rejected n3 because n1 was still the leader; n2 did not respond to n3.");
        n2TakesOver(Transition.Trigger.ELECTION_TIMEOUT);
        assertThat(n3.last().leader()).isEqualTo(N2);
        assertThat(n3.journal.elections()).hasSize(2);
    }

    /** "n2 refused, since it heard from a live leader (n3)" read as if n3 led. */
    @Test
    void voteRejectionNamesTheCandidateAndTheCurrentLeader() {
        calm();
        n3.asks(8, Transition.Trigger.ELECTION_TIMEOUT, N2);
        n2.journal.vote(new Vote(8, N3, N2, true, Verdict.LEADER_ALIVE));
        assertThat(story(8, n2, n3)).endsWith("n2 rejected n3 because n2 was still following n1.");
        assertThat(story(8, n3)).endsWith("n2 did not respond to n3.");
    }

    @Test
    void summaryFromARejectingVoterDoesNotSayTheWinnerHadOnlyItsOwnVote() {
        List<Vote> votes = List.of(new Vote(8, N2, N3, false, Verdict.VOTED_ALREADY));
        Election record =
                new Election(1, N3, 8, 0, Election.Trigger.TIMEOUT, N1, 7, N2, -1, -1, -1, -1, -1, 0, votes, null);
        assertThat(ElectionSummary.of(List.of(record)).sentence())
                .contains("n3 rejected n2")
                .doesNotContain("its own vote");
    }

    @Test
    void splitVoteIsRecordedAsTwoTerms() {
        calm();
        n2.asks(8, Transition.Trigger.CONNECTION_CLOSED, N1, N3);
        n2.becomes(8, "candidate", null, Transition.Trigger.PRE_VOTE_WON);
        n2.journal.vote(new Vote(8, N2, N3, false, Verdict.ASKED));
        n2.journal.vote(new Vote(8, N2, N3, false, Verdict.REFUSED));
        n3.journal.vote(new Vote(8, N2, N3, false, Verdict.VOTED_ALREADY));
        n2.asks(9, Transition.Trigger.ELECTION_TIMEOUT, N1, N3);
        n2.wins(9, N3);
        assertThat(story(8, n2, n3))
                .contains(
                        "n2 received only its own vote; n3 rejected n2 because n3 had already voted for another candidate");
        assertThat(n2.last().trigger()).as("the root of it").isEqualTo(Election.Trigger.CONNECTION_CLOSED);
        assertThat(n2.last().previousLeader()).isEqualTo(N1);
    }

    /** Seed 42: the pre-vote for the next term came between winning the votes and becoming the leader. */
    @Test
    void preVoteForTheNextTermDoesNotCloseTheCurrentElectionRecord() {
        n1.asks(5, Transition.Trigger.ELECTION_TIMEOUT, N2, N3);
        n1.becomes(5, "candidate", null, Transition.Trigger.PRE_VOTE_WON);
        n1.journal.vote(new Vote(6, N3, N1, true, Verdict.GRANTED));
        n1.journal.vote(new Vote(5, N1, N2, false, Verdict.GRANTED));
        n1.becomes(5, "leader", N1, Transition.Trigger.ELECTION_WON);
        assertThat(n1.journal.elections()).hasSize(1);
        assertThat(n1.journal.elections().get(0).votes())
                .contains(new Vote(5, N1, N1, false, Verdict.GRANTED), new Vote(5, N1, N2, false, Verdict.GRANTED));
        n1.becomes(6, "follower", null, Transition.Trigger.VOTED);
        assertThat(n1.journal.elections().get(1).votes()).contains(new Vote(6, N3, N1, true, Verdict.GRANTED));
    }

    /** Seed 42, too: the voter's own pre-vote had begun when the request came a second time. */
    @Test
    void grantedVoteIsNotOverwrittenByALaterRejection() {
        n1.becomes(5, "candidate", null, Transition.Trigger.PRE_VOTE_WON);
        n1.journal.vote(new Vote(5, N1, N2, false, Verdict.GRANTED));
        n1.journal.vote(new Vote(5, N1, N2, false, Verdict.REFUSED));
        assertThat(n1.last().votes()).contains(new Vote(5, N1, N2, false, Verdict.GRANTED));
    }

    /** Seed 137: after a pause a turn brought the vote that won, and two later terms. */
    @Test
    void voteIsRecordedForItsTermEvenAfterLaterTermsHaveBegun() {
        n1.becomes(5, "candidate", null, Transition.Trigger.PRE_VOTE_WON);
        n1.becomes(5, "leader", N1, Transition.Trigger.ELECTION_WON);
        n1.becomes(6, "follower", null, Transition.Trigger.HIGHER_TERM);
        n1.becomes(7, "follower", null, Transition.Trigger.HIGHER_TERM);
        n1.journal.vote(new Vote(5, N1, N2, false, Verdict.GRANTED));
        assertThat(n1.journal.elections()).extracting(Election::term).containsExactly(5L, 6L, 7L);
        assertThat(n1.journal.elections().get(0).votes()).contains(new Vote(5, N1, N2, false, Verdict.GRANTED));
        assertThat(n1.saved.get(1L)).isEqualTo(n1.journal.elections().get(0));
    }

    /** Seed 357: it had only heard of term 6 when it stood for term 5 and won. */
    @Test
    void electionIsRecordedEvenAfterAPreVoteForALaterTerm() {
        n1.journal.vote(new Vote(6, N3, N1, true, Verdict.GRANTED));
        n1.wins(5, N2);
        assertThat(n1.last().term()).isEqualTo(5);
        assertThat(n1.last().votes())
                .contains(new Vote(5, N1, N1, false, Verdict.GRANTED), new Vote(5, N1, N2, false, Verdict.GRANTED));
        n1.becomes(6, "follower", null, Transition.Trigger.VOTED);
        assertThat(n1.last().votes()).containsExactly(new Vote(6, N3, N1, true, Verdict.GRANTED));
        assertThat(n1.journal.elections()).extracting(Election::number).containsExactly(1L, 2L);
    }

    @Test
    void journalContinuesFromSavedRecordsAfterARestart() {
        calm();
        pass(1_000);
        int kept = n2.saved.size();
        n2.start();
        n2.becomes(7, "follower", null, Transition.Trigger.STARTED);
        n2.becomes(7, "follower", N1, Transition.Trigger.FOUND_LEADER);
        assertThat(n2.journal.elections()).hasSize(kept);
        n2TakesOver(Transition.Trigger.ELECTION_TIMEOUT);
        assertThat(n2.last().number()).isEqualTo(kept + 1);
        assertThat(n2.last().previousLeader()).isEqualTo(N1);
    }

    @Test
    void onlyTheLastThousandElectionsAreKept() {
        for (int term = 1; term <= ElectionJournal.RECORDS_MAX + 10; term++) {
            n1.wins(term, N2);
            pass(1_000);
        }
        assertThat(n1.journal.elections()).hasSize(ElectionJournal.RECORDS_MAX);
        assertThat(n1.journal.elections().get(0).term()).isEqualTo(11);
    }

    /** Its process stood still while the votes came in, for longer than an election is held open. */
    @Test
    void selfVoteIsRecordedWhenACandidateWinsAfterALongPause() {
        calm();
        n1.becomes(8, "candidate", null, Transition.Trigger.PRE_VOTE_WON);
        n1.journal.vote(new Vote(8, N1, N3, false, Verdict.ASKED));
        pass(5_000);
        n1.journal.vote(new Vote(8, N1, N3, false, Verdict.GRANTED));
        n1.becomes(8, "leader", N1, Transition.Trigger.ELECTION_WON);
        assertThat(n1.last().leader()).isEqualTo(N1);
        assertThat(n1.last().votes())
                .containsExactlyInAnyOrder(
                        new Vote(8, N1, N1, false, Verdict.GRANTED), new Vote(8, N1, N3, false, Verdict.GRANTED));
    }

    /** It asks for the next term already when the vote that it lacked comes. */
    @Test
    void selfVoteIsRecordedWhenACandidateWinsAfterItsElectionTimeout() {
        calm();
        n1.becomes(8, "candidate", null, Transition.Trigger.PRE_VOTE_WON);
        pass(300);
        n1.becomes(8, "pre-candidate", null, Transition.Trigger.ELECTION_TIMEOUT);
        n1.journal.vote(new Vote(9, N1, N3, true, Verdict.ASKED));
        n1.becomes(8, "leader", N1, Transition.Trigger.ELECTION_WON);
        n1.journal.vote(new Vote(8, N1, N3, false, Verdict.GRANTED));
        assertThat(n1.last().leader()).isEqualTo(N1);
        assertThat(n1.last().votes())
                .containsExactlyInAnyOrder(
                        new Vote(8, N1, N1, false, Verdict.GRANTED), new Vote(8, N1, N3, false, Verdict.GRANTED));
    }

    @Test
    void electionsRoundTripThroughTheCodec() {
        calm();
        n2TakesOver(Transition.Trigger.ELECTION_TIMEOUT);
        List<Election> elections = n2.journal.elections();
        byte[] bytes = ElectionCodec.encode(elections);
        assertThat(ElectionCodec.decode(bytes)).isEqualTo(elections);
        for (int length = 0; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);
            assertThatThrownBy(() -> ElectionCodec.decode(cut)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(() -> ElectionCodec.decode(Arrays.copyOf(bytes, bytes.length + 1)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void handoverIsExplainedWithItsFiguresAlsoAfterEncoding() {
        calm();
        n1.journal.handingOver(new Handover(N2, Handover.Reason.SLOW_DISK, 152, 3));
        n1.commits.add(nowMillis * 1_000_000, 300_000_000);
        n1.follows(N2, 8);
        List<Election> decoded = ElectionCodec.decode(ElectionCodec.encode(List.of(n1.last())));
        assertThat(decoded).containsExactly(n1.last());
        assertThat(ElectionSummary.of(decoded).sentence())
                .contains("n1 transferred leadership because its log flushes took 152 ms, against 3 ms on n2");
    }

    @Test
    void failedHandoverDoesNotExplainALaterElection() {
        calm();
        n1.journal.handingOver(new Handover(N2, Handover.Reason.PRIORITY, 0, 1));
        pass(10_000);
        n1.follows(N2, 8);
        assertThat(n1.last().handover()).isNull();
    }

    @Test
    void voterWithANewDiskOrALeaseGrantDoesNotBlameTheCandidatesLog() {
        calm();
        n2.journal.vote(new Vote(8, N1, N2, false, Verdict.DISK_REPLACED));
        n3.journal.vote(new Vote(8, N1, N3, false, Verdict.LEASE_GRANTED));
        byte[] encoded = ElectionCodec.encode(List.of(n2.last(), n3.last()));
        assertThat(new String(encoded, StandardCharsets.ISO_8859_1))
                .as("names that the stored format lacks")
                .doesNotContain("DISK_REPLACED", "LEASE_GRANTED");
        assertThat(ElectionSummary.of(ElectionCodec.decode(encoded)).sentence())
                .contains("n2 rejected n1 because n2 has a new data directory", "n3 had granted a read lease");
    }

    private void restartAllAndElectN1(long term) {
        nowMillis += 20_000;
        for (Server server : List.of(n1, n2, n3)) {
            server.start();
            server.becomes(term - 1, "follower", null, Transition.Trigger.STARTED);
        }
        nowMillis += 400;
        n1.asks(term, Transition.Trigger.ELECTION_TIMEOUT, N2, N3);
        n1.wins(term, N2);
        n2.follows(N1, term);
    }

    @Test
    void outageOfAllServersIsReportedAsALowerBound() {
        calm();
        restartAllAndElectN1(8);
        ElectionSummary summary = ElectionSummary.of(List.of(n1.last(), n2.last()));
        assertThat(summary.sentence()).startsWith("n1 was re-elected").endsWith("; at least 400 ms without a leader.");
        assertThat(summary.leaderlessMillis()).isEqualTo(-1);
        assertThat(story(8, n2))
                .as("a follower may have started after the election")
                .doesNotContain("without a leader");
    }

    @Test
    void pauseOfAllServersIsReportedAsALowerBound() {
        calm();
        nowMillis += 20_000;
        n1.pauses.add(nowMillis * 1_000_000, 20_000_000_000L);
        n1.becomes(7, "follower", null, Transition.Trigger.NO_MAJORITY_CONTACT);
        nowMillis += 200;
        n1.wins(8, N2);
        assertThat(story(8, n1)).contains("paused for 20000 ms", "at least 200 ms without a leader");
    }

    @Test
    void predecessorThatTheWinnerMissedComesFromAnotherRecord() {
        calm();
        n2TakesOver(Transition.Trigger.CONNECTION_CLOSED);
        pass(1_000);
        restartAllAndElectN1(9);
        assertThat(story(9, n1, n2)).startsWith("n1 took over from n2 in term 9");
    }

    @Test
    void noPredecessorIsNamedIfAllServersStoppedBeforeRecordingIt() {
        calm();
        n2TakesOver(Transition.Trigger.CONNECTION_CLOSED);
        restartAllAndElectN1(9);
        assertThat(story(9, n1, n2)).startsWith("n1 was elected in term 9");
    }

    @Test
    void laterRestartDoesNotRewriteAnElectionWhoseWinnerIsDown() {
        calm();
        long electedAt = nowMillis;
        n3.asks(8, Transition.Trigger.CONNECTION_CLOSED, N2);
        n2TakesOver(Transition.Trigger.CONNECTION_CLOSED);
        pass(37_000);
        n1.start();
        n1.becomes(7, "follower", null, Transition.Trigger.STARTED);
        n1.follows(N2, 8);

        ElectionSummary summary = ElectionSummary.of(List.of(n1.last(), n3.last()));
        assertThat(summary.sentence()).contains("n1's process closed its connection");
        assertThat(summary.atMillis()).isEqualTo(electedAt);
        assertThat(story(8, n1)).isEqualTo("n1 found leader n2 in term 8, but did not see when or why it was elected.");
    }

    @Test
    void partitionedServerStatesNeitherCauseNorOutageNorPredecessor() {
        calm();
        n3.asks(8, Transition.Trigger.ELECTION_TIMEOUT, N1, N2);
        pass(60_000);
        n3.follows(N2, 11);

        ElectionSummary summary = ElectionSummary.of(List.of(n3.last()));
        assertThat(summary.sentence()).startsWith("n3 found leader n2 in term 11");
        assertThat(summary.previousLeader()).isNull();
        assertThat(summary.leaderlessMillis()).isEqualTo(-1);
        assertThat(summary.durationMillis()).isEqualTo(-1);
    }

    @Test
    void voterMeasuresFromThePreviousLeaderAndStatesTheOutageAsItsOwn() {
        calm();
        nowMillis += 1_920;
        n2TakesOver(Transition.Trigger.ELECTION_TIMEOUT);

        assertThat(n3.last().leaderlessMillis()).isEqualTo(1_920);
        assertThat(story(8, n3)).endsWith("; n3 had no leader for at least 1920 ms.");
        assertThat(ElectionSummary.of(List.of(n3.last())).leaderlessMillis()).isEqualTo(-1);
    }
}
