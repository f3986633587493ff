package io.balsa.report.elections;

import io.balsa.raft.NodeId;
import io.balsa.raft.Vote;
import io.balsa.report.elections.Election.Trigger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Merges several servers' records of one election and summarizes it in a sentence.
 *
 * @param trigger the most specific cause in the records
 * @param leader the winner, or null if no record names one
 * @param previousLeader the previous leader, or null if unknown
 * @param durationMillis the duration of the election, from the winner's record if available; -1 if unknown
 * @param leaderlessMillis the time since the last contact with the previous leader, from the winner's record; -1 if unknown,
 *     or if only a lower bound is known, which the sentence then states
 * @param records each server's record, sorted by server ID
 */
public record ElectionSummary(
        long term,
        long atMillis,
        Trigger trigger,
        @Nullable NodeId leader,
        @Nullable NodeId previousLeader,
        long durationMillis,
        long leaderlessMillis,
        String sentence,
        List<Election> records) {

    /** Summarizes records by term, newest term first. Only a server's latest record for each term is used. */
    public static NavigableMap<Long, ElectionSummary> byTerm(List<Election> known) {
        TreeMap<Long, TreeMap<NodeId, Election>> records = new TreeMap<>(Comparator.reverseOrder());
        for (Election election : known) {
            records.computeIfAbsent(election.term(), term -> new TreeMap<>())
                    .merge(election.node(), election, (one, other) -> one.number() > other.number() ? one : other);
        }
        TreeMap<Long, ElectionSummary> summaries = new TreeMap<>(Comparator.reverseOrder());
        records.forEach((term, each) -> summaries.put(term, of(List.copyOf(each.values()))));
        return summaries;
    }

    /** Summarizes one term's election from a non-empty list with at most one record per server. */
    public static ElectionSummary of(List<Election> records) {
        NodeId leader = records.stream()
                .map(Election::leader)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
        Election winner = recordOf(records, leader);
        NodeId previous = predecessor(records);
        Election deposed = recordOf(records, previous);
        Election best = winner != null ? winner : mostInformed(records);
        Trigger trigger = trigger(best, deposed);
        boolean isOwnDiagnosis = deposed != null
                && EnumSet.of(Trigger.PAUSE, Trigger.DISK, Trigger.CHECK_QUORUM, Trigger.TRANSFER)
                        .contains(trigger);
        if (best.wasMissed() && !isOwnDiagnosis) {
            return ofMissed(best, previous, records);
        }
        long leaderless = winner == null || missedStartOfOutage(best, trigger) ? -1 : best.leaderlessMillis();
        SentenceBuilder builder = new SentenceBuilder(records, best, leader, previous, deposed, trigger, leaderless);
        return new ElectionSummary(
                best.term(),
                best.atMillis(),
                trigger,
                leader,
                previous,
                best.wasMissed() ? -1 : best.durationMillis(),
                leaderless,
                leader == null ? builder.withoutWinner() : builder.withWinner(),
                records);
    }

    /**
     * Returns the latest earlier leader in the records, or null if it is uncertain. A server that has just started, or has
     * missed the election, cannot tell whether the terms since its last stored record had a leader.
     */
    private static @Nullable NodeId predecessor(List<Election> records) {
        long latestTerm =
                records.stream().mapToLong(Election::previousTerm).max().orElseThrow();
        return records.stream()
                .filter(election -> election.previousTerm() == latestTerm)
                .filter(election -> (election.trigger() != Trigger.STARTED && !election.wasMissed())
                        || election.term() == latestTerm + 1)
                .findFirst()
                .map(Election::previousLeader)
                .orElse(null);
    }

    /** Returns whether the server began to count late, because it was stopped, or paused together with the leader. */
    private static boolean missedStartOfOutage(Election election, Trigger cause) {
        if (election.trigger() == Trigger.STARTED) {
            return election.term() > 1;
        }
        return cause == Trigger.PAUSE
                && election.node().equals(election.leader())
                && election.pauseMillis() > election.leaderlessMillis();
    }

    private static @Nullable Election recordOf(List<Election> records, @Nullable NodeId node) {
        for (Election election : records) {
            if (election.node().equals(node)) {
                return election;
            }
        }
        return null;
    }

    /** Returns the record that best substitutes for the winner's, preferring servers that saw the election. */
    private static Election mostInformed(List<Election> records) {
        return Collections.min(
                records, Comparator.comparing(Election::wasMissed).thenComparingInt(ElectionSummary::rank));
    }

    /** Ranks a record by what its trigger reveals about the election's time and cause; lower is better. */
    private static int rank(Election election) {
        return switch (election.trigger()) {
            case TIMEOUT, CONNECTION_CLOSED, TRANSFER, CHECK_QUORUM -> 0;
            case OTHER_SERVER -> 2;
            case PAUSE, DISK -> 3; // The server noticed the election only after its stall.
            case STARTED -> election.leader() == null ? 1 : 4; // A start explains only the server's own campaign.
        };
    }

    /** Summarizes an election of which the records have only the result. */
    private static ElectionSummary ofMissed(Election best, @Nullable NodeId previous, List<Election> records) {
        String sentence = best.node() + " found leader " + best.leader() + " in term " + best.term()
                + ", but did not see when or why it was elected.";
        return new ElectionSummary(
                best.term(), best.atMillis(), Trigger.OTHER_SERVER, best.leader(), previous, -1, -1, sentence, records);
    }

    /** Picks the cause, preferring the previous leader's own diagnosis to another server's timeout. */
    private static Trigger trigger(Election best, @Nullable Election deposed) {
        if (best.trigger() == Trigger.TRANSFER || deposed == null) {
            return best.trigger();
        }
        return switch (deposed.trigger()) {
            case PAUSE, DISK, TRANSFER -> deposed.trigger();
            case CHECK_QUORUM ->
                best.trigger() == Trigger.TIMEOUT || best.trigger() == Trigger.OTHER_SERVER
                        ? Trigger.CHECK_QUORUM
                        : best.trigger();
            default -> best.trigger();
        };
    }

    private record SentenceBuilder(
            List<Election> records,
            Election best,
            @Nullable NodeId leader,
            @Nullable NodeId previous,
            @Nullable Election deposed,
            Trigger trigger,
            long leaderlessMillis) {

        String withWinner() {
            String opening = previous == null
                    ? leader + " was elected in term "
                    : previous.equals(leader)
                            ? leader + " was re-elected in term "
                            : leader + " took over from " + previous + " in term ";
            List<String> clauses = new ArrayList<>();
            clauses.add(cause());
            clauses.addAll(votes(false));
            if (leaderlessMillis >= 0) {
                clauses.add(leaderlessMillis + " ms without a leader");
            } else if (best.node().equals(leader) && best.leaderlessMillis() >= 0) {
                clauses.add("at least " + best.leaderlessMillis() + " ms without a leader");
            } else if (!best.wasMissed() && best.leaderlessMillis() >= 0) {
                clauses.add(best.node() + " had no leader for at least " + best.leaderlessMillis() + " ms");
            }
            return opening + best.term() + ": " + String.join("; ", clauses) + ".";
        }

        String withoutWinner() {
            List<String> clauses = new ArrayList<>();
            clauses.add(cause());
            List<String> realVotes = votes(false);
            clauses.addAll(realVotes.isEmpty() ? votes(true) : realVotes);
            return "No winner was recorded for term " + best.term() + ": " + String.join("; ", clauses) + ".";
        }

        private String cause() {
            String previousName = previous == null ? "the previous leader" : previous.toString();
            return switch (trigger) {
                case TRANSFER -> previousName + " transferred leadership" + handoverReason();
                case PAUSE -> previousName + "'s process was paused for " + stall(Election::pauseMillis) + " ms";
                case DISK -> previousName + "'s disk took " + stall(Election::commitMillis) + " ms to complete a write";
                case CHECK_QUORUM -> previousName + " lost contact with a majority of the voters";
                case CONNECTION_CLOSED -> previousName + "'s process closed its connection";
                case STARTED -> best.node() + " started up and found no leader";
                case OTHER_SERVER -> best.node() + " learned of the election from another server";
                case TIMEOUT ->
                    best.node().equals(previous)
                            ? previousName + " had stepped down, and heard from no other leader"
                            : best.node() + " received no heartbeat from " + previousName
                                    + (best.heartbeatAgeMillis() < 0 ? "" : " for " + best.heartbeatAgeMillis() + " ms")
                                    + (isRestarted() ? " (" + previousName + " has since restarted)" : "");
            };
        }

        private String handoverReason() {
            Handover handover = deposed == null ? null : deposed.handover();
            return handover != null && handover.target().equals(leader) ? " because " + handover.describe() : "";
        }

        private long stall(ToLongFunction<Election> millis) {
            return millis.applyAsLong(deposed == null ? best : deposed);
        }

        private boolean isRestarted() {
            return deposed != null && deposed.trigger() == Trigger.STARTED;
        }

        /**
         * Returns clauses that describe the votes for each candidate, omitting the candidates' votes for themselves.
         */
        private List<String> votes(boolean preVotes) {
            List<String> clauses = new ArrayList<>();
            TreeMap<NodeId, TreeMap<NodeId, Vote>> byCandidate = mergeVotes(preVotes);
            byCandidate.forEach((candidate, votes) -> {
                boolean won = candidate.equals(leader);
                List<String> granted = new ArrayList<>();
                List<String> rejected = new ArrayList<>();
                for (Vote vote : votes.values()) {
                    if (vote.verdict() == Vote.Verdict.GRANTED) {
                        if (!vote.voter().equals(candidate)) {
                            granted.add(vote.voter().toString());
                        }
                    } else if (!won
                            || !(vote.verdict() == Vote.Verdict.ASKED
                                    || vote.voter().equals(previous))) {
                        rejected.add(describeRejection(vote));
                    }
                }
                if (!granted.isEmpty()) {
                    clauses.add(joinWithAnd(granted) + (preVotes ? " would vote for " : " voted for ") + candidate);
                } else if (won && recordOf(records, candidate) != null && votes.size() <= 1) {
                    clauses.add(candidate + " needed only its own vote");
                } else if (!won && !preVotes && votes.containsKey(candidate)) {
                    clauses.add(candidate + " received only its own vote");
                }
                clauses.addAll(rejected);
            });
            return clauses;
        }

        /**
         * Describes a vote that was not granted. The text avoids pronouns, because the summary may mention several
         * servers.
         */
        private String describeRejection(Vote vote) {
            String rejected = vote.voter() + " rejected " + vote.candidate();
            return switch (vote.verdict()) {
                case ASKED, GRANTED -> vote.voter() + " did not respond to " + vote.candidate();
                case REFUSED -> rejected;
                case LEADER_ALIVE -> rejected + " because " + vote.voter() + " " + describeLeaderContact(vote.voter());
                case VOTED_ALREADY ->
                    rejected + " because " + vote.voter() + " had already voted for another candidate";
                case LOG_BEHIND -> rejected + " because " + vote.candidate() + "'s log was out of date";
                case DISK_REPLACED ->
                    rejected + " because " + vote.voter() + " has a new data directory and may not vote yet";
                case LEASE_GRANTED ->
                    rejected + " because " + vote.voter() + " had granted a read lease that was still valid";
                case OLD_TERM -> rejected + " because " + vote.candidate() + "'s term was out of date";
            };
        }

        private String describeLeaderContact(NodeId voter) {
            Election own = recordOf(records, voter);
            NodeId followed = own == null ? null : own.previousLeader();
            return followed == null
                    ? "was still in contact with a leader"
                    : followed.equals(voter) ? "was still the leader" : "was still following " + followed;
        }

        /** Merges the votes by candidate and voter. The voter's own record wins, because it includes the reason. */
        private TreeMap<NodeId, TreeMap<NodeId, Vote>> mergeVotes(boolean preVotes) {
            TreeMap<NodeId, TreeMap<NodeId, Vote>> byCandidate = new TreeMap<>();
            for (Election election : records) {
                for (Vote vote : election.votes()) {
                    if (vote.preVote() == preVotes) {
                        byCandidate
                                .computeIfAbsent(vote.candidate(), candidate -> new TreeMap<>())
                                .merge(
                                        vote.voter(),
                                        vote,
                                        (one, other) -> election.node().equals(vote.voter())
                                                ? other
                                                : moreInformative(one, other));
                    }
                }
            }
            return byCandidate;
        }

        private static Vote moreInformative(Vote one, Vote other) {
            boolean preferOther = one.verdict() == Vote.Verdict.ASKED
                    || (one.verdict() == Vote.Verdict.REFUSED && other.verdict() != Vote.Verdict.ASKED);
            return preferOther ? other : one;
        }

        private static String joinWithAnd(List<String> names) {
            int last = names.size() - 1;
            return last == 0 ? names.getFirst() : String.join(", ", names.subList(0, last)) + " and " + names.get(last);
        }
    }
}
