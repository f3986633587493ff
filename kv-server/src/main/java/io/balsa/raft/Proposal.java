package io.balsa.raft;

import org.jspecify.annotations.Nullable;

/** The immediate result of a proposal. Only an accepted proposal can ever be applied. */
public sealed interface Proposal {
    /** Appended to the leader's log; committed once a majority has it, unless another leader overwrites it first. */
    record Accepted(EntryId id) implements Proposal {}

    record NotLeader(@Nullable NodeId leader) implements Proposal {}

    /** This server is transferring its leadership. */
    record Transferring() implements Proposal {}

    /** The entries that wait to be committed and applied have reached {@code unappliedBytesMax}. */
    record Busy(long unappliedBytes, long unappliedBytesMax) implements Proposal {}

    /** The command needs a newer command version than {@code member} is known to support. */
    record UnsupportedByMember(NodeId member) implements Proposal {}

    /**
     * A removal or promotion that waits until a majority of the resulting voters has acknowledged a heartbeat round. It
     * is not in the log, and the leader does not remember it. Pass it to {@link Raft#resumeChange}, or drop it.
     *
     * @param round a round of {@code term} that starts after the request
     */
    record Unconfirmed(MembershipChange change, long expectedRevision, long term, long round) implements Proposal {}

    /**
     * A membership change that is invalid or not allowed at the moment.
     *
     * @param detail a human-readable explanation
     * @param revision the revision of the current membership
     */
    record Rejected(Reason reason, String detail, long revision) implements Proposal {}

    enum Reason {
        /** The membership is not at the expected revision. */
        REVISION_MISMATCH,
        /** The leader has not committed an entry of its own term yet: an older change may still be undone. */
        NOT_READY,
        /** The previous change is not committed yet. */
        CHANGE_IN_PROGRESS,
        NO_SUCH_MEMBER,
        ALREADY_A_MEMBER,
        TOO_MANY_MEMBERS,
        /** Fewer than a majority of the resulting voters are responsive. */
        WOULD_COST_THE_QUORUM,
        /** The learner is too far behind or unresponsive. */
        NOT_CAUGHT_UP
    }
}
