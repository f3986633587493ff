package io.balsa.storage.datadir;

import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import java.util.List;
import java.util.stream.Stream;

/**
 * The members that a data directory knows of. They are kept in its identity file, so they can be read without opening the store.
 *
 * @param voters empty if the directory has not been part of a cluster under its current ID
 * @param learners the current members without a vote
 * @param former removed members, most recent first
 */
public record KnownMembers(List<NodeId> voters, List<NodeId> learners, List<NodeId> former) {
    public static final KnownMembers NONE = new KnownMembers(List.of(), List.of(), List.of());
    public static final int FORMER_MAX = 100;

    public KnownMembers after(Membership next) {
        return new KnownMembers(
                next.voters(),
                next.members().stream()
                        .filter(member -> !member.isVoter())
                        .map(Member::id)
                        .toList(),
                all().stream()
                        .filter(id -> !next.contains(id))
                        .limit(FORMER_MAX)
                        .toList());
    }

    public List<NodeId> current() {
        return Stream.concat(voters.stream(), learners.stream()).sorted().toList();
    }

    public List<NodeId> all() {
        return Stream.concat(current().stream(), former.stream()).toList();
    }
}
