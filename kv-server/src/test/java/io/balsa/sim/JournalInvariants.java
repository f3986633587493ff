package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.node.NodeStatus;
import io.balsa.raft.NodeId;
import io.balsa.raft.Vote;
import io.balsa.report.elections.Election;
import io.balsa.report.elections.ElectionJournal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Compares the servers' election journals with the elections that actually happened. */
final class JournalInvariants {
    private JournalInvariants() {}

    /** Checks one server's journal after the cluster has recovered. */
    static void check(int servers, Map<Long, NodeId> leaderOfTerm, NodeStatus status, List<Election> elections) {
        Election last = null;
        for (Election election : elections) {
            if (election.leader() != null) {
                last = election;
                checkWinner(servers, leaderOfTerm.get(election.term()), election);
            }
            checkOwnVotes(election);
        }
        require(
                last != null
                        && last.term() == status.term()
                        && Objects.equals(last.leader(), status.leader())
                        && elections.size() <= ElectionJournal.RECORDS_MAX + 1,
                "JournalIsComplete",
                "%s leads term %d; the journal of %s ends with %s",
                status.leader(),
                status.term(),
                status.id(),
                last);
    }

    /** Checks that the recorded winner is correct, and that the winner's own record has a majority of votes. */
    private static void checkWinner(int servers, @Nullable NodeId leader, Election election) {
        require(
                Objects.equals(leader, election.leader()),
                "JournalIsTrue",
                "%s won, but the journal has %s",
                leader,
                election);
        TreeSet<NodeId> voters = new TreeSet<>();
        for (Vote vote : election.votes()) {
            if (vote.candidate().equals(election.leader()) && isGranted(vote)) {
                voters.add(vote.voter());
            }
        }
        require(
                !election.node().equals(election.leader()) || voters.size() > servers / 2,
                "JournalIsTrue",
                "a leader with too few votes: %s",
                election);
    }

    /** Checks that the server granted at most one vote in the term. */
    private static void checkOwnVotes(Election election) {
        TreeSet<NodeId> candidates = new TreeSet<>();
        for (Vote vote : election.votes()) {
            require(vote.term() == election.term(), "JournalIsTrue", "a vote of another term: %s", election);
            if (vote.voter().equals(election.node()) && isGranted(vote)) {
                candidates.add(vote.candidate());
            }
        }
        require(candidates.size() <= 1, "JournalIsTrue", "two votes in one term: %s", election);
    }

    private static boolean isGranted(Vote vote) {
        return !vote.preVote() && vote.verdict() == Vote.Verdict.GRANTED;
    }
}
