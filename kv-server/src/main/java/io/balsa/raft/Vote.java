package io.balsa.raft;

/**
 * A vote request or its outcome, as seen by the voter or by the candidate. Used only for election diagnostics; the
 * algorithm does not read it.
 *
 * @param term the term in which the candidate campaigns
 * @param preVote whether this is a pre-vote (thesis §9.6)
 */
public record Vote(long term, NodeId candidate, NodeId voter, boolean preVote, Verdict verdict) {
    /** The outcome of a vote request. Only the voter knows the reason for a rejection. */
    public enum Verdict {
        ASKED("did not respond"),
        GRANTED("granted the vote"),
        REFUSED("rejected the request"),
        LEADER_ALIVE("rejected the request because the current leader was still active"),
        VOTED_ALREADY("had already voted for another candidate"),
        LOG_BEHIND("rejected the request because the candidate's log was out of date"),
        DISK_REPLACED("may not vote until it has caught up, because its data directory is new"),
        LEASE_GRANTED("rejected the request because the read lease that it had granted was still valid"),
        OLD_TERM("rejected the request because the candidate's term was out of date");

        private final String description;

        Verdict(String description) {
            this.description = description;
        }

        @Override
        public String toString() {
            return description;
        }
    }
}
