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
 *
 * <p>A change takes effect when it is appended, so one that leaves no live majority cannot be undone. A voter that has
 * just died still looks alive. A removal or promotion therefore waits until a majority of the resulting voters has
 * acknowledged a heartbeat round that started after the request.
 */
final class MembershipChanges {
    /** Stands for the heartbeat round of a change that has not requested one yet. No voter has acknowledged it. */
    private static final long NO_ROUND = Long.MAX_VALUE;

    private final Raft raft;
    private final Leader leader;
    private final long firstIndex;

    /**
     * Tracks a member whose disk may have been replaced: it responded with a data directory ID that differs from the
     * one in the membership.
     *
     * @param round a heartbeat round that started after that response. The response may be a delayed one from an old
     *     disk, but only the current disk can acknowledge this round
     * @param directoryId the data directory that acknowledged the round, or null if none has yet
     */
    private record OtherDisk(long round, @Nullable String directoryId) {}

    private final TreeMap<NodeId, OtherDisk> otherDisks = new TreeMap<>();

    /** The automatic promotion that waits for its heartbeat round, if any. */
    private Proposal.@Nullable Unconfirmed promotion;

    /**
     * @param firstIndex the index of the first entry of the leader's term
     */
    MembershipChanges(Raft raft, Leader leader, long firstIndex) {
        this.raft = raft;
        this.leader = leader;
        this.firstIndex = firstIndex;
    }

    Proposal propose(MembershipChange change, long expectedRevision) {
        return resume(new Proposal.Unconfirmed(change, expectedRevision, raft.currentTerm(), NO_ROUND));
    }

    Proposal resume(Proposal.Unconfirmed request) {
        MembershipChange change = request.change();
        long expectedRevision = request.expectedRevision();
        Membership current = raft.membership();
        if (expectedRevision != MembershipChange.ANY_REVISION && expectedRevision != current.revision()) {
            return rejected(
                    Proposal.Reason.REVISION_MISMATCH,
                    "the membership is at revision " + current.revision() + ", not " + expectedRevision);
        }
        Proposal.Rejected rejectIfNotReady = rejectIfNotReady();
        if (rejectIfNotReady != null) {
            return rejectIfNotReady;
        }
        return switch (change) {
            case MembershipChange.Add add -> add(current, add.learner());
            case MembershipChange.Remove remove -> remove(current, remove.server(), request);
            case MembershipChange.Promote promote -> promote(current, promote.server(), request);
            case MembershipChange.ChangeAddress move -> changeAddress(current, move);
            case MembershipChange.RequireCommandVersion require ->
                append(current.withCommandVersion(require.commandVersion()));
            case MembershipChange.AssignClusterUuid assign ->
                append(current.clusterUuid().isEmpty() ? current.withClusterUuid(assign.uuid()) : current);
        };
    }

    private Proposal.@Nullable Rejected rejectIfNotReady() {
        if (raft.commitIndex() < firstIndex) {
            return rejected(
                    Proposal.Reason.NOT_READY, "the leader has just been elected and has committed nothing yet");
        }
        if (raft.commitIndex() < raft.membership().revision()) {
            return rejected(Proposal.Reason.CHANGE_IN_PROGRESS, "the previous membership change is not committed yet");
        }
        return null;
    }

    private Proposal add(Membership current, Member learner) {
        if (current.contains(learner.id())) {
            return rejected(Proposal.Reason.ALREADY_A_MEMBER, learner.id() + " is already a member");
        }
        if (current.members().size() >= Membership.MEMBERS_MAX) {
            return rejected(
                    Proposal.Reason.TOO_MANY_MEMBERS,
                    "a cluster can have at most " + Membership.MEMBERS_MAX + " members");
        }
        return append(current.with(learner));
    }

    private Proposal remove(Membership current, NodeId server, Proposal.Unconfirmed request) {
        if (!current.contains(server)) {
            return rejected(Proposal.Reason.NO_SUCH_MEMBER, server + " is not a member");
        }
        Membership next = current.without(server);
        Proposal.Rejected rejectIfQuorumLost = rejectIfQuorumLost(next, "without " + server);
        return rejectIfQuorumLost != null ? rejectIfQuorumLost : appendIfConfirmed(next, request);
    }

    private Proposal promote(Membership current, NodeId server, Proposal.Unconfirmed request) {
        Member member = current.member(server);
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
                    server + " has not caught up: it has " + progress.matchIndex() + " of "
                            + raft.lastLog().index() + " entries, and "
                            + (progress.ticksSinceContact < raft.config().electionTicksMin()
                                    ? "has not stayed up to date for long enough"
                                    : "has not responded for " + progress.ticksSinceContact + " ticks"));
        }
        Membership next = current.with(member.withRole(Member.Role.VOTER));
        Proposal.Rejected rejectIfQuorumLost = rejectIfQuorumLost(next, "with " + server);
        return rejectIfQuorumLost != null ? rejectIfQuorumLost : appendIfConfirmed(next, request);
    }

    private Proposal changeAddress(Membership current, MembershipChange.ChangeAddress move) {
        Member member = current.member(move.server());
        if (member == null) {
            return rejected(Proposal.Reason.NO_SUCH_MEMBER, move.server() + " is not a member");
        }
        if (member.address().equals(move.address())) {
            return rejected(
                    Proposal.Reason.ALREADY_A_MEMBER, move.server() + " already has the address " + move.address());
        }
        return append(current.with(member.withAddress(move.address())));
    }

    /** Returns a rejection if the leader has no recent contact with a majority of {@code next}, otherwise null. */
    private Proposal.@Nullable Rejected rejectIfQuorumLost(Membership next, String changeDescription) {
        if (next.voters().isEmpty()) {
            return rejected(
                    Proposal.Reason.WOULD_COST_THE_QUORUM, changeDescription + " the cluster would have no voter left");
        }
        Predicate<NodeId> alive = voter -> voter.equals(raft.self())
                || leader.progressOf(voter).ticksSinceContact < raft.config().electionTicksMin();
        long aliveVoters = next.voters().stream().filter(alive).count();
        return aliveVoters >= next.majority()
                ? null
                : rejected(
                        Proposal.Reason.WOULD_COST_THE_QUORUM,
                        changeDescription + " the cluster would have "
                                + next.voters().size() + " voters, of which " + aliveVoters + " are alive and "
                                + next.majority() + " are needed");
    }

    /** Appends {@code next} if a majority of its voters has acknowledged the request's round. */
    private Proposal appendIfConfirmed(Membership next, Proposal.Unconfirmed request) {
        long responded = next.voters().stream()
                .filter(voter -> voter.equals(raft.self()) || leader.progressOf(voter).ackedRound >= request.round())
                .count();
        if (responded >= next.majority()) {
            return append(next);
        }
        return request.round() != NO_ROUND
                ? request
                : new Proposal.Unconfirmed(
                        request.change(), request.expectedRevision(), request.term(), leader.nextRound());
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
    boolean isDiskReplaced(Envelope response) {
        OtherDisk other =
                otherDisks.computeIfAbsent(response.from(), member -> new OtherDisk(leader.nextRound(), null));
        if (response.message() instanceof Message.AppendEntriesReply reply
                && reply.term() == raft.currentTerm()
                && reply.round() >= other.round()) {
            otherDisks.put(response.from(), new OtherDisk(other.round(), response.directoryId()));
            return true;
        }
        return false;
    }

    /** Records that the member responded from the data directory in the membership, so its disk was not replaced. */
    void onKnownDisk(NodeId member) {
        if (!otherDisks.isEmpty()) {
            otherDisks.remove(member);
        }
    }

    /** Makes automatic changes: demotes a member whose disk was wiped, or promotes a joining learner that caught up. */
    void tick() {
        Proposal.Unconfirmed waiting = promotion;
        promotion = null;
        Membership current = raft.membership();
        if (rejectIfNotReady() != null || leader.transfer().isInProgress()) {
            return;
        }
        for (Member member : current.members()) {
            OtherDisk other = otherDisks.get(member.id());
            String directoryId = other == null ? null : other.directoryId();
            // A server with this member's ID has responded with a different data directory. Treat that as a replaced
            // disk only after the known directory has stopped responding. If two servers were started with the same ID,
            // the original one thus remains the member.
            if (directoryId != null
                    && leader.progressOf(member.id()).ticksSinceContact
                            >= raft.config().electionTicksMin()) {
                // Demoting this member cannot cost the quorum, so that check is skipped: the votes and acknowledgements
                // from its new data directory are already ignored.
                otherDisks.remove(member.id());
                leader.resetPeer(member.id());
                append(current.with(member.withWipedDisk(directoryId)));
                return;
            }
        }
        if (waiting != null && trackPromotion(resume(waiting))) {
            return;
        }
        int stableTicks = 2 * raft.config().electionTicksMin();
        for (Member member : current.members()) {
            if (member.role() == Member.Role.JOINING
                    && !member.id().equals(raft.self())
                    && leader.progressOf(member.id()).caughtUpTicks >= stableTicks
                    && trackPromotion(propose(new MembershipChange.Promote(member.id()), current.revision()))) {
                return;
            }
        }
    }

    /** Keeps an unconfirmed automatic promotion for the next tick. Returns false if the promotion was rejected. */
    private boolean trackPromotion(Proposal proposal) {
        if (proposal instanceof Proposal.Unconfirmed unconfirmed) {
            promotion = unconfirmed;
        }
        return !(proposal instanceof Proposal.Rejected);
    }
}
