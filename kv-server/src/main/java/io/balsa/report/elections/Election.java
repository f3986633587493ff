package io.balsa.report.elections;

import io.balsa.raft.NodeId;
import io.balsa.raft.Vote;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * One server's record of one term's election. Times come from that server's clocks; -1 means unknown.
 *
 * @param number the record's sequence number on this server; a later record with the same number replaces it
 * @param node the server that made the record
 * @param atMillis the wall-clock time at which the election started, for display only
 * @param trigger the cause of the election, as far as this server knows
 * @param previousLeader the leader of {@code previousTerm}, or null if unknown
 * @param leader the winner, or null if none is known
 * @param heartbeatAgeMillis the time since the last message from the previous leader when the election started
 * @param pauseMillis the longest pause of this server's process, from one election timeout before that message (or, if
 *     its time is unknown, before the election) onward
 * @param commitMillis the longest log commit in the same period
 * @param durationMillis the time from the start of the election until this server knew the winner
 * @param leaderlessMillis the time from the last contact with the previous leader, or else from this server's start,
 *     until it knew the new one
 * @param attempts the number of earlier, unsuccessful attempts at an election for this term
 * @param votes each voter's latest vote and pre-vote for each candidate
 * @param handover why this server, as the previous leader, decided to transfer leadership; otherwise null
 */
public record Election(
        long number,
        NodeId node,
        long term,
        long atMillis,
        Trigger trigger,
        @Nullable NodeId previousLeader,
        long previousTerm,
        @Nullable NodeId leader,
        long heartbeatAgeMillis,
        long pauseMillis,
        long commitMillis,
        long durationMillis,
        long leaderlessMillis,
        int attempts,
        List<Vote> votes,
        @Nullable Handover handover) {

    /** The cause of an election, from one server's point of view. */
    public enum Trigger {
        /** The server had just started and knew no leader. */
        STARTED,
        /** The server received nothing from a leader for an election timeout. */
        TIMEOUT,
        /** The leader's process closed its connection. */
        CONNECTION_CLOSED,
        /** The leader transferred leadership to this server, or this server decided on a {@link Handover}. */
        TRANSFER,
        /** The server was the leader, and its process was paused for too long. */
        PAUSE,
        /** The server was the leader, and a commit to its disk took too long. */
        DISK,
        /** The server was the leader, and had no contact with a majority for an election timeout. */
        CHECK_QUORUM,
        /** The server learned of the election from another server's vote request or higher term. */
        OTHER_SERVER;

        /** Returns the name in lower case, such as {@code connection_closed}. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public Election {
        votes = List.copyOf(votes);
    }

    Election with(List<Vote> newVotes, @Nullable Handover newHandover) {
        return new Election(
                number,
                node,
                term,
                atMillis,
                trigger,
                previousLeader,
                previousTerm,
                leader,
                heartbeatAgeMillis,
                pauseMillis,
                commitMillis,
                durationMillis,
                leaderlessMillis,
                attempts,
                newVotes,
                newHandover);
    }

    /** Returns whether this server only found the winner, possibly much later, without seeing any vote of the term. */
    public boolean wasMissed() {
        return leader != null && !leader.equals(node) && votes.stream().allMatch(Vote::preVote);
    }

    /** Returns {@code won}, {@code followed} (another server won) or {@code none} (no winner is known). */
    public String outcome() {
        return leader == null ? "none" : leader.equals(node) ? "won" : "followed";
    }
}
