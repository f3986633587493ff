package io.balsa.leadership;

import io.balsa.leadership.Election.Trigger;
import io.balsa.raft.NodeId;
import io.balsa.raft.Vote;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Merges several servers' records of one election and summarizes it in a sentence.
 *
 * @param trigger the most specific cause in the records
 * @param leader the winner, or null if no record names one
 * @param previousLeader the previous leader, or null if unknown
 * @param durationMillis the duration of the election, from the winner's record if available; -1 if unknown
 * @param leaderlessMillis the time since the last contact with the previous leader, from the same record; -1 if unknown
 * @param parts each server's record, sorted by server ID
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
        List<Election> parts) {

    /** Summarizes records by term, newest term first. Only a server's latest record for each term is used. */
    public static NavigableMap<Long, ElectionSummary> byTerm(List<Election> known) {
        TreeMap<Long, TreeMap<NodeId, Election>> parts = new TreeMap<>(Comparator.reverseOrder());
        for (Election election : known) {
            parts.computeIfAbsent(election.term(), term -> new TreeMap<>())
                    .merge(election.node(), election, (one, other) -> one.number() > other.number() ? one : other);
        }
        TreeMap<Long, ElectionSummary> stories = new TreeMap<>(Comparator.reverseOrder());
        parts.forEach((term, each) -> stories.put(term, of(List.copyOf(each.values()))));
        return stories;
    }

    /** Summarizes one term's election from a non-empty list with at most one record per server. */
    public static ElectionSummary of(List<Election> parts) {
        NodeId leader = first(parts, Election::leader);
        Election winner = partOf(parts, leader);
        NodeId previous = winner != null && winner.previousLeader() != null
                ? winner.previousLeader()
                : first(parts, Election::previousLeader);
        Election deposed = partOf(parts, previous);
        Election best = winner != null ? winner : mostInformed(parts);
        Trigger trigger = trigger(best, deposed);
        long leaderless = best.leaderlessMillis();
        Words words = new Words(parts, best, leader, previous, deposed, trigger, leaderless);
        return new ElectionSummary(
                best.term(),
                best.atMillis(),
                trigger,
                leader,
                previous,
                best.durationMillis(),
                leaderless,
                leader == null ? words.withoutWinner() : words.withWinner(),
                parts);
    }

    private interface Field {
        @Nullable
        NodeId of(Election part);
    }

    private static @Nullable NodeId first(List<Election> parts, Field field) {
        for (Election part : parts) {
            NodeId value = field.of(part);
            if (value != null) {
                return value;
            }
        }
        return null;
    }

    private static @Nullable Election partOf(List<Election> parts, @Nullable NodeId node) {
        for (Election part : parts) {
            if (part.node().equals(node)) {
                return part;
            }
        }
        return null;
    }

    /** Returns the record of a server that started the election itself if there is one, otherwise the first record. */
    private static Election mostInformed(List<Election> parts) {
        for (Election part : parts) {
            if (part.trigger() != Trigger.OTHER_SERVER) {
                return part;
            }
        }
        return parts.get(0);
    }

    /** Picks the cause, preferring the previous leader's own diagnosis to another server's timeout. */
    private static Trigger trigger(Election best, @Nullable Election deposed) {
        if (best.trigger() == Trigger.TRANSFER || deposed == null) {
            return best.trigger();
        }
        return switch (deposed.trigger()) {
            case PAUSE, DISK -> deposed.trigger();
            case CHECK_QUORUM -> best.trigger() == Trigger.TIMEOUT ? Trigger.CHECK_QUORUM : best.trigger();
            default -> best.trigger();
        };
    }

    private record Words(
            List<Election> parts,
            Election best,
            @Nullable NodeId leader,
            @Nullable NodeId previous,
            @Nullable Election deposed,
            Trigger trigger,
            long leaderlessMillis) {

        String withWinner() {
            String what = previous == null
                    ? leader + " was elected in term "
                    : previous.equals(leader)
                            ? leader + " was re-elected in term "
                            : leader + " took over from " + previous + " in term ";
            List<String> clauses = new ArrayList<>();
            clauses.add(cause());
            clauses.addAll(votes(false));
            if (leaderlessMillis >= 0) {
                clauses.add(leaderlessMillis + " ms without a leader");
            }
            return what + best.term() + ": " + String.join("; ", clauses) + ".";
        }

        String withoutWinner() {
            List<String> clauses = new ArrayList<>();
            clauses.add(cause());
            List<String> real = votes(false);
            clauses.addAll(real.isEmpty() ? votes(true) : real);
            return "No winner was recorded for term " + best.term() + ": " + String.join("; ", clauses) + ".";
        }

        private String cause() {
            String old = previous == null ? "the previous leader" : previous.toString();
            return switch (trigger) {
                case TRANSFER -> old + " transferred leadership";
                case PAUSE -> old + "'s process was paused for " + stall(Election::pauseMillis) + " ms";
                case DISK -> old + "'s disk took " + stall(Election::commitMillis) + " ms to complete a write";
                case CHECK_QUORUM -> old + " lost contact with a majority of the voters";
                case CONNECTION_CLOSED -> old + "'s process closed its connection";
                case STARTED -> best.node() + " started up and found no leader";
                case OTHER_SERVER -> best.node() + " learned of the election from another server";
                case TIMEOUT ->
                    best.node() + " received no heartbeat from " + old
                            + (best.heartbeatAgeMillis() < 0 ? "" : " for " + best.heartbeatAgeMillis() + " ms")
                            + (isRestarted() ? " (" + old + " has since restarted)" : "");
            };
        }

        private interface Millis {
            long of(Election part);
        }

        private long stall(Millis millis) {
            return millis.of(deposed == null ? best : deposed);
        }

        private boolean isRestarted() {
            return deposed != null && deposed.trigger() == Trigger.STARTED;
        }

        /**
         * Returns clauses that describe the votes for each candidate, omitting the candidates' votes for themselves.
         */
        private List<String> votes(boolean preVotes) {
            List<String> clauses = new ArrayList<>();
            TreeMap<NodeId, TreeMap<NodeId, Vote>> byCandidate = lastWords(preVotes);
            byCandidate.forEach((candidate, votes) -> {
                boolean won = candidate.equals(leader);
                List<String> granted = new ArrayList<>();
                List<String> refused = new ArrayList<>();
                for (Vote vote : votes.values()) {
                    if (vote.verdict() == Vote.Verdict.GRANTED) {
                        if (!vote.voter().equals(candidate)) {
                            granted.add(vote.voter().toString());
                        }
                    } else if (!won
                            || !(vote.verdict() == Vote.Verdict.ASKED
                                    || vote.voter().equals(previous))) {
                        refused.add(refusal(vote));
                    }
                }
                if (!granted.isEmpty()) {
                    clauses.add(and(granted) + (preVotes ? " would vote for " : " voted for ") + candidate);
                } else if (won && partOf(parts, candidate) != null && votes.size() <= 1) {
                    clauses.add(candidate + " needed only its own vote");
                } else if (!won && !preVotes && votes.containsKey(candidate)) {
                    clauses.add(candidate + " received only its own vote");
                }
                clauses.addAll(refused);
            });
            return clauses;
        }

        /** Describes a vote that was not granted. It uses no pronouns, as the sentence may mention several servers. */
        private String refusal(Vote vote) {
            String refused = vote.voter() + " rejected " + vote.candidate();
            return switch (vote.verdict()) {
                case ASKED, GRANTED -> vote.voter() + " did not respond to " + vote.candidate();
                case REFUSED -> refused;
                case LEADER_ALIVE -> refused + " because " + vote.voter() + " " + heardFrom(vote.voter());
                case VOTED_ALREADY -> refused + " because " + vote.voter() + " had already voted for another candidate";
                case LOG_BEHIND -> refused + " because " + vote.candidate() + "'s log was out of date";
                case OLD_TERM -> refused + " because " + vote.candidate() + "'s term was out of date";
            };
        }

        private String heardFrom(NodeId voter) {
            Election own = partOf(parts, voter);
            NodeId followed = own == null ? null : own.previousLeader();
            return followed == null
                    ? "was still in contact with a leader"
                    : followed.equals(voter) ? "was still the leader" : "was still following " + followed;
        }

        /** Merges the votes by candidate and voter. The voter's own record wins, because it includes the reason. */
        private TreeMap<NodeId, TreeMap<NodeId, Vote>> lastWords(boolean preVotes) {
            TreeMap<NodeId, TreeMap<NodeId, Vote>> byCandidate = new TreeMap<>();
            for (Election part : parts) {
                for (Vote vote : part.votes()) {
                    if (vote.preVote() == preVotes) {
                        byCandidate
                                .computeIfAbsent(vote.candidate(), candidate -> new TreeMap<>())
                                .merge(
                                        vote.voter(),
                                        vote,
                                        (one, other) -> part.node().equals(vote.voter()) ? other : better(one, other));
                    }
                }
            }
            return byCandidate;
        }

        private static Vote better(Vote one, Vote other) {
            boolean oneSaysLess = one.verdict() == Vote.Verdict.ASKED
                    || (one.verdict() == Vote.Verdict.REFUSED && other.verdict() != Vote.Verdict.ASKED);
            return oneSaysLess ? other : one;
        }

        private static String and(List<String> names) {
            int last = names.size() - 1;
            return last == 0 ? names.get(0) : String.join(", ", names.subList(0, last)) + " and " + names.get(last);
        }
    }
}
