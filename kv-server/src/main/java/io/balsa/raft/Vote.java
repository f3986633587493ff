package io.balsa.raft;

/**
 * A vote that was asked for, as one server sees it: as the voter that decided, or as the candidate that asked and was
 * answered. For those who explain elections; the algorithm does not read it.
 *
 * @param term that the candidate stands for
 * @param preVote only whether the voter would vote so (thesis §9.6)
 */
public record Vote(long term, NodeId candidate, NodeId voter, boolean preVote, Verdict verdict) {
    /** What became of it. Only the voter knows the reason of its refusal. */
    public enum Verdict {
        ASKED("did not respond"),
        GRANTED("granted the vote"),
        REFUSED("rejected the request"),
        LEADER_ALIVE("rejected the request because the current leader was still active"),
        VOTED_ALREADY("had already voted for another candidate"),
        LOG_BEHIND("rejected the request because the candidate's log was out of date"),
        OLD_TERM("rejected the request because the candidate's term was out of date");

        private final String sentence;

        Verdict(String sentence) {
            this.sentence = sentence;
        }

        @Override
        public String toString() {
            return sentence;
        }
    }
}
