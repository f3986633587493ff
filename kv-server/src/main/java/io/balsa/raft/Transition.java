package io.balsa.raft;

import org.jspecify.annotations.Nullable;

/**
 * A change of a server's role, term or leader.
 *
 * @param role {@code follower}, {@code pre-candidate}, {@code candidate} or {@code leader}
 * @param leader the leader, or null if it is unknown
 */
public record Transition(long term, String role, @Nullable NodeId leader, Trigger trigger) {
    public enum Trigger {
        STARTED("started"),
        FORMED("its cluster has just been formed"),
        ELECTION_TIMEOUT("election timeout expired"),
        CONNECTION_CLOSED("the leader's process closed its connection"),
        PRE_VOTE_WON("won the pre-vote"),
        LEADER_TRANSFER("the leader asked it to take over"),
        ELECTION_WON("a majority voted for it"),
        VOTED("voted for another server"),
        NO_MAJORITY_CONTACT("lost contact with the majority"),
        HIGHER_TERM("saw a higher term"),
        FOUND_LEADER("heard from the leader of its term"),
        REMOVED("its removal as a voter was committed");

        private final String description;

        Trigger(String description) {
            this.description = description;
        }

        @Override
        public String toString() {
            return description;
        }
    }
}
