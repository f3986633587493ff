package io.balsa.node.write;

import io.balsa.kv.CommandVersions;
import io.balsa.node.StorageException;
import io.balsa.node.Transport;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.Proposal;
import io.balsa.raft.Raft;
import org.jspecify.annotations.Nullable;

/**
 * Switches the cluster to a newer one of the {@link CommandVersions}.
 *
 * <p>A server that does not support a command would skip it and diverge. The first command of a new version is
 * therefore rejected until every member has announced support for that version. It is then preceded by a membership
 * entry that requires the version, so that other servers are rejected even after a leader change. Used only by the Raft
 * thread.
 */
public final class VersionActivation {
    private final Raft raft;
    private final Transport transport;

    public VersionActivation(Raft raft, Transport transport) {
        this.raft = raft;
        this.transport = transport;
    }

    /**
     * As the leader, raises the cluster's version to {@code version}, and at least to {@link CommandVersions#FLOOR}.
     *
     * @return null, or why a command of that version must not be proposed now
     */
    @Nullable
    Proposal activate(int version) {
        int required = Math.max(CommandVersions.FLOOR, version);
        if (required <= raft.membership().commandVersion() || !raft.isLeader()) {
            return null;
        }
        for (Member member : raft.membership().members()) {
            if (transport.commandVersionOf(member.id()) < required) {
                return new Proposal.UnsupportedByMember(member.id());
            }
        }
        Proposal change = raft.changeMembership(
                new MembershipChange.RequireCommandVersion(required), MembershipChange.ANY_REVISION);
        return change instanceof Proposal.Accepted ? null : change;
    }

    /** Halts the server if the membership requires a newer command version than it supports. */
    public void checkSupported(Membership membership) {
        int supported = transport.commandVersionOf(raft.self());
        if (membership.commandVersion() > supported) {
            throw new StorageException("the cluster uses commands of version " + membership.commandVersion()
                    + ", but this build supports only up to version " + supported
                    + ". Start the build that this server ran before, or a newer one.");
        }
    }
}
