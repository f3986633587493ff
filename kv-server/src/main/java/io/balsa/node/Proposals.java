package io.balsa.node;

import io.balsa.kv.HistoryCommand;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.Proposal;
import io.balsa.raft.Raft;
import java.nio.ByteBuffer;

/**
 * The way of commands into the leader's log. A server that does not know a kind of command would apply nothing where the others
 * apply it. So the first command of a new version waits until every member has said that it knows that version, and in front of it
 * the log gets a membership that requires it: from there on, whatever becomes of this leader, a server that does not know it is
 * refused. Owned by the Raft thread.
 */
final class Proposals {
    private static final ByteBuffer ENABLE_FOR_ETCD = CommandCodec.encode(new HistoryCommand.EnableForEtcd());
    private static final ByteBuffer ADVANCE_FOR_ETCD = CommandCodec.encode(new HistoryCommand.AdvanceForEtcd());

    /** Smaller commands fill a disk slowly enough for {@link SpaceGuard}, which learns of a shortage only periodically. */
    private static final int LARGE_COMMAND_BYTES = 2 << 10;

    /** History stores a second copy of each value. */
    private static final int STORED_COPIES = 2;

    private final Raft raft;
    private final Transport transport;
    private final LeaseClock time;
    private final KvStateMachine stateMachine;

    Proposals(Raft raft, Transport transport, LeaseClock time, KvStateMachine stateMachine) {
        this.raft = raft;
        this.transport = transport;
        this.time = time;
        this.stateMachine = stateMachine;
    }

    /** As {@link Raft#propose}; {@link Proposal.NotKnownToAll} while a member does not know the command's version. */
    Proposal propose(ByteBuffer requested) {
        if (mayOverfillDisk(requested)) {
            return new Proposal.Busy(raft.replication().unappliedBytes(), stateMachine.spareBytes());
        }
        ByteBuffer command = needsEmptyRevision(requested) ? ADVANCE_FOR_ETCD.duplicate() : requested;
        int version = CommandCodec.version(command);
        if (version >= CommandCodec.FIRST_VERSION_WITH_LEASES) {
            time.beforeTtl();
            if (startsCorrectedRules(command)) {
                version = Math.max(version, CommandCodec.FIRST_VERSION_WITH_CORRECTED_RULES);
            }
        }
        return version <= raft.membership().commandVersion() || !raft.isLeader()
                ? raft.propose(command)
                : proposeFirst(command, version);
    }

    /** A committed entry that does not fit on the disk would block all later ones, including the deletes that make room. */
    private boolean mayOverfillDisk(ByteBuffer command) {
        if (command.remaining() < LARGE_COMMAND_BYTES
                || !raft.isLeader()
                || STORED_COPIES * (raft.replication().unappliedBytes() + command.remaining())
                        <= stateMachine.spareBytes()) {
            return false;
        }
        try {
            return CommandCodec.decode(command).grows();
        } catch (MalformedCommandException changesNothing) {
            return false;
        }
    }

    /** Raising the version rules out a downgrade, so it waits for a command that needs it. In a mixed cluster the old rules apply. */
    private boolean startsCorrectedRules(ByteBuffer command) {
        int corrected = CommandCodec.FIRST_VERSION_WITH_CORRECTED_RULES;
        return raft.membership().commandVersion() < corrected
                && stateMachine.needsCorrectedRules(command)
                && allSupport(corrected);
    }

    /** When the etcd port turns history on for existing data, the changes of the current revision are unknown. */
    private boolean needsEmptyRevision(ByteBuffer command) {
        return command.equals(ENABLE_FOR_ETCD)
                && stateMachine.revision() > 0
                && !stateMachine.history().hasChangesOf(stateMachine.revision())
                && allSupport(CommandCodec.version(ADVANCE_FOR_ETCD));
    }

    private boolean allSupport(int version) {
        return raft.membership().members().stream()
                .allMatch(member -> transport.commandVersionOf(member.id()) >= version);
    }

    private Proposal proposeFirst(ByteBuffer command, int version) {
        for (Member member : raft.membership().members()) {
            if (transport.commandVersionOf(member.id()) < version) {
                return new Proposal.NotKnownToAll(member.id());
            }
        }
        Proposal required = raft.changeMembership(new MembershipChange.Require(version), MembershipChange.ANY_REVISION);
        return required instanceof Proposal.Accepted ? raft.propose(command) : required;
    }

    /** Halts a server whose log or state has what it cannot apply: one that an older build was started on. */
    void checkKnown(Membership membership) {
        int known = transport.commandVersionOf(raft.self());
        if (membership.commandVersion() > known) {
            throw new StorageException("the cluster uses commands of version " + membership.commandVersion()
                    + ", but this build supports only up to version " + known
                    + ". Start the build that this server ran before, or a newer one.");
        }
    }
}
