package io.balsa.raft;

import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The servers of the cluster (thesis §4.1): voters, which count toward quorums, and learners, which only receive the
 * log. Immutable. Members are unique and sorted by ID.
 */
public final class Membership {
    /** The maximum cluster size. More members would slow down replication and every quorum. */
    public static final int MEMBERS_MAX = 31;

    /** The membership of a server that does not know its cluster's members yet. */
    public static final Membership NONE = new Membership(0, "", List.of());

    /** Marks a UUID in place of the cluster ID, which cannot contain control characters. */
    private static final String UUID_PREFIX = "\0";

    private final long revision;
    private final String clusterId;
    private final String clusterUuid;
    private final int commandVersion;
    private final List<Member> members;
    private final List<NodeId> voters;

    /**
     * Creates a membership with command version 1.
     *
     * @param revision the index of its log entry, or 0 for a cluster's initial membership, which is not in the log
     */
    public Membership(long revision, String clusterId, Collection<Member> members) {
        this(revision, clusterId, 1, members);
    }

    public Membership(long revision, String clusterId, int commandVersion, Collection<Member> members) {
        this.revision = revision;
        this.clusterId = clusterId;
        this.clusterUuid = clusterId.startsWith(UUID_PREFIX) ? clusterId.substring(UUID_PREFIX.length()) : "";
        this.commandVersion = commandVersion;
        this.members = members.stream()
                .sorted((one, other) -> one.id().compareTo(other.id()))
                .toList();
        this.voters =
                this.members.stream().filter(Member::isVoter).map(Member::id).toList();
        Check.that(members.size() <= MEMBERS_MAX, "invalid cluster size %d", members.size());
        Check.that(
                this.members.stream().map(Member::id).distinct().count() == members.size(),
                "duplicate member in %s",
                members);
    }

    /** Returns a membership of voters with empty data directory IDs and addresses. */
    public static Membership of(Collection<NodeId> voters) {
        return new Membership(
                0,
                "",
                voters.stream()
                        .distinct()
                        .map(id -> new Member(id, Member.Role.VOTER, "", ""))
                        .toList());
    }

    public static Membership of(NodeId... voters) {
        return of(Arrays.asList(voters));
    }

    public long revision() {
        return revision;
    }

    /** Returns the cluster's name or its encoded UUID. */
    public String clusterId() {
        return clusterId;
    }

    /** Returns the cluster's UUID, or an empty string if this membership has none. */
    public String clusterUuid() {
        return clusterUuid;
    }

    public Membership withClusterUuid(String uuid) {
        return new Membership(revision, UUID_PREFIX + uuid, commandVersion, members);
    }

    /**
     * Returns the newest version of state machine commands that the log may contain. Every member must support it.
     */
    public int commandVersion() {
        return commandVersion;
    }

    /** Returns the voters and learners, sorted by ID. */
    public List<Member> members() {
        return members;
    }

    /** Returns the IDs of the voters, sorted. */
    public List<NodeId> voters() {
        return voters;
    }

    public boolean isEmpty() {
        return members.isEmpty();
    }

    public @Nullable Member member(NodeId server) {
        for (Member member : members) {
            if (member.id().equals(server)) {
                return member;
            }
        }
        return null;
    }

    public boolean contains(NodeId server) {
        return member(server) != null;
    }

    public boolean isVoter(NodeId server) {
        return voters.contains(server);
    }

    /** Returns whether the server is a member with this data directory ID. */
    boolean containsDisk(NodeId server, String directoryId) {
        Member member = member(server);
        return member != null && member.directoryId().equals(directoryId);
    }

    /**
     * Returns the quorum size: more than half of the voters. Any two majorities overlap, even if one belongs to this
     * membership and the other to the next.
     */
    public int majority() {
        return voters.size() / 2 + 1;
    }

    /** Returns how many voters may fail without losing the quorum. */
    public int failureTolerance() {
        return Math.max(0, voters.size() - majority());
    }

    boolean isMajority(Set<NodeId> servers) {
        return !isEmpty() && voters.stream().filter(servers::contains).count() >= majority();
    }

    /** Returns the voters other than {@code self}, sorted. */
    Stream<NodeId> peersOf(NodeId self) {
        return voters.stream().filter(voter -> !voter.equals(self));
    }

    /** Returns how many voters other than {@code leader} have a lower ID than {@code server}, to stagger elections. */
    int rankWithout(NodeId leader, NodeId server) {
        return (int)
                peersOf(leader).filter(voter -> voter.compareTo(server) < 0).count();
    }

    /**
     * Returns the largest value, such as a match index, that a majority of the voters has reached.
     *
     * @param reached one value per voter; sorted in place
     */
    long majorityReached(long[] reached) {
        Check.that(reached.length == voters.size(), "%d values for %d voters", reached.length, voters.size());
        Arrays.sort(reached);
        return reached[reached.length - majority()];
    }

    Membership withRevision(long newRevision) {
        return new Membership(newRevision, clusterId, commandVersion, members);
    }

    /** Returns a copy that includes {@code member}, replacing any member with the same ID. */
    Membership with(Member member) {
        Stream<Member> others = members.stream().filter(other -> !other.id().equals(member.id()));
        return new Membership(
                revision,
                clusterId,
                commandVersion,
                Stream.concat(others, Stream.of(member)).toList());
    }

    Membership without(NodeId server) {
        return new Membership(
                revision,
                clusterId,
                commandVersion,
                members.stream().filter(member -> !member.id().equals(server)).toList());
    }

    Membership withCommandVersion(int newCommandVersion) {
        return new Membership(revision, clusterId, newCommandVersion, members);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        if (this == other) {
            return true;
        }
        return other instanceof Membership that
                && revision == that.revision
                && clusterId.equals(that.clusterId)
                && commandVersion == that.commandVersion
                && members.equals(that.members);
    }

    @Override
    public int hashCode() {
        return 31 * members.hashCode() + Long.hashCode(revision);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("revision ").append(revision).append(":");
        for (Member member : members) {
            text.append(' ').append(member.id()).append(member.isVoter() ? "" : " (learner)");
        }
        return commandVersion == 1
                ? text.toString()
                : text.append("; commands of version ").append(commandVersion).toString();
    }
}
