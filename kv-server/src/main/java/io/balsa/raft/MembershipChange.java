package io.balsa.raft;

/**
 * A membership change, requested by an operator or by a server. Each change adds or removes at most one voter (thesis
 * §4.1).
 */
public sealed interface MembershipChange {
    record Add(Member learner) implements MembershipChange {
        public Add {
            Check.that(!learner.isVoter(), "%s must join as a learner", learner);
        }
    }

    /** Removes a member. A leader that is removed transfers leadership once the change is committed. */
    record Remove(NodeId server) implements MembershipChange {}

    /** Promotes a learner that has caught up to a voter. */
    record Promote(NodeId server) implements MembershipChange {}

    record ChangeAddress(NodeId server, String address) implements MembershipChange {}

    /** Requires every member to support this version of the state machine's commands from now on. */
    record RequireCommandVersion(int commandVersion) implements MembershipChange {}

    /** Puts the membership into the log, with this UUID unless it already has one. */
    record AssignClusterUuid(String uuid) implements MembershipChange {}

    /** The expected revision of an unconditional change. */
    long ANY_REVISION = -1;
}
