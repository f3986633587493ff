package io.balsa.raft;

import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Validates and appends a leader's membership changes.
 *
 * <p>Changes affect one server at a time, so that the majorities before and after a change overlap. A leader must also
 * commit an entry of its own term before its first change. Otherwise two leaders could each append a change that the
 * other has not seen, and their majorities might not overlap (Ongaro's 2015 correction to thesis §4.1).
 */
final class MembershipChanges {
    private final Raft raft;
    private final Leader leader;
    private final long firstIndex;

    /**
     * A member that responded with a different data directory ID than the one in the membership.
     *
     * @param round a heartbeat round that started after that response; acknowledging it proves that a disk is in use
     *     now
     * @param directoryId the data directory that acknowledged the round, or null if none has yet
     */
    private record OtherDisk(long round, @Nullable String directoryId) {}

    private final TreeMap<NodeId, OtherDisk> otherDisks = new TreeMap<>();

    /**
     * @param firstIndex the index of the first entry of the leader's term
     */
    MembershipChanges(Raft raft, Leader leader, long firstIndex) {
        this.raft = raft;
        this.leader = leader;
        this.firstIndex = firstIndex;
    }

    Proposal propose(MembershipChange change, long expectedRevision) {
        Membership now = raft.membership();
        if (expectedRevision != MembershipChange.ANY_REVISION && expectedRevision != now.revision()) {
            return rejected(
                    Proposal.Reason.REVISION_MISMATCH,
                    "the membership is at revision " + now.revision() + ", not " + expectedRevision);
        }
        Proposal.Rejected notNow = notNow();
        if (notNow != null) {
            return notNow;
        }
        if (change instanceof MembershipChange.Add add) {
            return add(now, add.learner());
        }
        if (change instanceof MembershipChange.Remove remove) {
            return remove(now, remove.server());
        }
        if (change instanceof MembershipChange.Promote promote) {
            return promote(now, promote.server());
        }
        if (change instanceof MembershipChange.Move move) {
            return move(now, move);
        }
        if (change instanceof MembershipChange.Require require) {
            return append(now.requiring(require.commandVersion()));
        }
        throw new AssertionError(change);
    }

    private Proposal.@Nullable Rejected notNow() {
        if (raft.commitIndex() < firstIndex) {
            return rejected(
                    Proposal.Reason.NOT_READY, "the leader has just been elected and has committed nothing yet");
        }
        if (raft.commitIndex() < raft.membership().revision()) {
            return rejected(Proposal.Reason.CHANGE_IN_PROGRESS, "the previous membership change is not committed yet");
        }
        return null;
    }

    private Proposal add(Membership now, Member learner) {
        if (now.contains(learner.id())) {
            return rejected(Proposal.Reason.ALREADY_A_MEMBER, learner.id() + " is already a member");
        }
        if (now.members().size() >= Membership.MEMBERS_MAX) {
            return rejected(
                    Proposal.Reason.TOO_MANY_MEMBERS,
                    "a cluster can have at most " + Membership.MEMBERS_MAX + " members");
        }
        return append(now.with(learner));
    }

    private Proposal remove(Membership now, NodeId server) {
        if (!now.contains(server)) {
            return rejected(Proposal.Reason.NO_SUCH_MEMBER, server + " is not a member");
        }
        Membership next = now.without(server);
        Proposal.Rejected costly = costly(next, "without " + server);
        return costly != null ? costly : append(next);
    }

    private Proposal promote(Membership now, NodeId server) {
        Member member = now.member(server);
        if (member == null) {
            return rejected(Proposal.Reason.NO_SUCH_MEMBER, server + " is not a member");
        }
        if (member.isVoter()) {
            return rejected(Proposal.Reason.ALREADY_A_MEMBER, server + " is already a voter");
        }
        Progress progress = leader.progressOf(server);
        if (progress.caughtUpTicks == 0 || otherDisks.containsKey(server)) {
            return rejected(
                    Proposal.Reason.NOT_CAUGHT_UP,
                    server + " has not caught up: it has " + progress.matchIndex + " of "
                            + raft.lastLog().index() + " entries, and "
                            + (progress.ticksSinceContact < raft.config().electionTicksMin()
                                    ? "has not stayed up to date for long enough"
                                    : "has not responded for " + progress.ticksSinceContact + " ticks"));
        }
        Membership next = now.with(member.as(Member.Standing.VOTER));
        Proposal.Rejected costly = costly(next, "with " + server);
        return costly != null ? costly : append(next);
    }

    private Proposal move(Membership now, MembershipChange.Move move) {
        Member member = now.member(move.server());
        if (member == null) {
            return rejected(Proposal.Reason.NO_SUCH_MEMBER, move.server() + " is not a member");
        }
        if (member.address().equals(move.address())) {
            return rejected(
                    Proposal.Reason.ALREADY_A_MEMBER, move.server() + " already has the address " + move.address());
        }
        return append(now.with(member.at(move.address())));
    }

    /** Returns a rejection if the leader has no recent contact with a majority of {@code next}, otherwise null. */
    private Proposal.@Nullable Rejected costly(Membership next, String how) {
        if (next.voters().isEmpty()) {
            return rejected(Proposal.Reason.WOULD_COST_THE_QUORUM, how + " the cluster would have no voter left");
        }
        Predicate<NodeId> alive = voter -> voter.equals(raft.self())
                || leader.progressOf(voter).ticksSinceContact < raft.config().electionTicksMin();
        long living = next.voters().stream().filter(alive).count();
        return living >= next.majority()
                ? null
                : rejected(
                        Proposal.Reason.WOULD_COST_THE_QUORUM,
                        how + " the cluster would have " + next.voters().size() + " voters, of which " + living
                                + " are alive and " + next.majority() + " are needed");
    }

    private Proposal.Rejected rejected(Proposal.Reason reason, String detail) {
        return new Proposal.Rejected(reason, detail, raft.membership().revision());
    }

    private Proposal.Accepted append(Membership next) {
        return new Proposal.Accepted(leader.append(LogEntry.Kind.MEMBERSHIP, MembershipCodec.encode(next)));
    }

    /**
     * Returns whether a response with an unknown data directory ID proves that the member's disk was replaced. Messages
     * can be delayed indefinitely, so the response may come from an earlier disk. It counts only if it acknowledges a
     * heartbeat round that started after an unknown ID was first seen.
     */
    boolean isReplaced(Envelope answer) {
        OtherDisk other = otherDisks.computeIfAbsent(answer.from(), member -> new OtherDisk(leader.nextRound(), null));
        if (answer.message() instanceof Message.AppendEntriesReply reply
                && reply.term() == raft.currentTerm()
                && reply.round() >= other.round()) {
            otherDisks.put(answer.from(), new OtherDisk(other.round(), answer.directoryId()));
            return true;
        }
        return false;
    }

    /** Records a response from the member's known data directory, and forgets responses from any other as stale. */
    void knownDisk(NodeId member) {
        if (!otherDisks.isEmpty()) {
            otherDisks.remove(member);
        }
    }

    /** Makes automatic changes: demotes a member whose disk was wiped, or promotes a joining learner that caught up. */
    void tick() {
        Membership now = raft.membership();
        if (notNow() != null || leader.transfer().isUnderWay()) {
            return;
        }
        for (Member member : now.members()) {
            OtherDisk other = otherDisks.get(member.id());
            String directoryId = other == null ? null : other.directoryId();
            // If two servers were started with the same ID, the known disk still responds and remains the member.
            if (directoryId != null
                    && leader.progressOf(member.id()).ticksSinceContact
                            >= raft.config().electionTicksMin()) {
                // Skip the quorum check: this member's votes and acknowledgements are already ignored.
                otherDisks.remove(member.id());
                leader.forget(member.id());
                append(now.with(member.wiped(directoryId)));
                return;
            }
        }
        int stableTicks = 2 * raft.config().electionTicksMin();
        for (Member member : now.members()) {
            if (member.standing() == Member.Standing.JOINING
                    && !member.id().equals(raft.self())
                    && leader.progressOf(member.id()).caughtUpTicks >= stableTicks
                    && promote(now, member.id()) instanceof Proposal.Accepted) {
                return;
            }
        }
    }
}
