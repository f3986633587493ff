package io.balsa.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Raft election of one term, as recorded by the reachable servers.
 *
 * @param term the Raft term
 * @param at the start time in ISO 8601 format, from a server's wall clock
 * @param trigger the cause of the election, such as {@code timeout} or {@code pause}
 * @param leader the ID of the winner, or null if no winner is known
 * @param previousLeader the ID of the previous leader, or null if unknown
 * @param leaderlessMillis the time from the old leader's last message until the new leader was known, or -1 if unknown
 * @param explanation a human-readable explanation
 * @param votes the votes, which only {@link BalsaClient#election} returns
 */
public record ElectionInfo(
        long term,
        String at,
        String trigger,
        @Nullable String leader,
        @Nullable String previousLeader,
        long leaderlessMillis,
        String explanation,
        List<Vote> votes) {
    /**
     * Creates an instance from its components.
     *
     * @param term the Raft term
     * @param at the start time in ISO 8601 format, from a server's wall clock
     * @param trigger the cause of the election, such as {@code timeout} or {@code pause}
     * @param leader the ID of the winner, or null if no winner is known
     * @param previousLeader the ID of the previous leader, or null if unknown
     * @param leaderlessMillis the time from the old leader's last message until the new leader was known, or -1 if
     *     unknown
     * @param explanation a human-readable explanation
     * @param votes the votes, which only {@link BalsaClient#election} returns
     */
    public ElectionInfo {
        votes = List.copyOf(votes);
    }

    /**
     * A vote in a Raft election.
     *
     * @param node the server that recorded the vote
     * @param candidate the server that requested the vote
     * @param voter the server that voted
     * @param preVote whether this was a non-binding pre-vote
     * @param granted whether the vote was granted
     * @param reason a human-readable reason for the decision
     */
    public record Vote(String node, String candidate, String voter, boolean preVote, boolean granted, String reason) {}
}
