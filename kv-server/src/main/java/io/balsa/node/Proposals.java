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
 * Proposes commands to the leader's log, and guards against commands that some members cannot apply.
 *
 * <p>A server that does not support a command would skip it and diverge. The first command of a new version is
 * therefore rejected until every member has announced support for that version. It is then preceded by a membership
 * entry that requires the version, so that older servers are rejected even after a leader change. Used only by the Raft
 * thread.
 */
final class Proposals {
    private static final int VERSION_WITH_TIMES = HistoryCommand.FIRST_VERSION_WITH_TIMES;
    private static final int VERSION_WITH_OVERHEAD = HistoryCommand.FIRST_VERSION_WITH_OVERHEAD;
    private static final ByteBuffer ENABLE_FOR_ETCD = CommandCodec.encode(new HistoryCommand.EnableForEtcd());
    private static final ByteBuffer ADVANCE_FOR_ETCD = CommandCodec.encode(new HistoryCommand.AdvanceForEtcd());

    /**
     * The size from which a command is checked against the free disk space. Smaller commands fill a disk slowly enough
     * for the periodic check behind {@link SpaceGuard} to notice in time.
     */
    private static final int LARGE_COMMAND_BYTES = 2 << 10;

    /** How many times a value is stored on disk: in the current state and in history. */
    private static final int STORED_COPIES = 2;

    private final Raft raft;
    private final Transport transport;
    private final LeaseClock leaseClock;
    private final HistoryStamper stamper;
    private final KvStateMachine stateMachine;

    Proposals(
            Raft raft,
            Transport transport,
            LeaseClock leaseClock,
            HistoryStamper stamper,
            KvStateMachine stateMachine) {
        this.raft = raft;
        this.transport = transport;
        this.leaseClock = leaseClock;
        this.stamper = stamper;
        this.stateMachine = stateMachine;
    }

    /**
     * Proposes a command like {@link Raft#propose}. Returns {@link Proposal.UnsupportedByMember} if a member does not support
     * the command's version.
     */
    Proposal propose(ByteBuffer requested) {
        if (mayOverfillDisk(requested)) {
            return new Proposal.Busy(raft.replication().unappliedBytes(), stateMachine.spareBytes());
        }
        ByteBuffer command = needsEmptyRevision(requested) ? ADVANCE_FOR_ETCD.duplicate() : requested;
        int version = CommandCodec.version(command);
        if (version >= CommandCodec.FIRST_VERSION_WITH_LEASES) {
            leaseClock.beforeTtl();
            if (startsCorrectedRules(command)) {
                version = Math.max(version, CommandCodec.FIRST_VERSION_WITH_CORRECTED_RULES);
            }
        }
        version = Math.max(version, historyVersionFor(requested));
        Proposal rejectedStamp = stamper.stampIfDue();
        if (rejectedStamp != null) {
            return rejectedStamp;
        }
        return version <= raft.membership().commandVersion() || !raft.isLeader()
                ? raft.propose(command)
                : proposeWithVersionUpgrade(command, version);
    }

    /**
     * Returns whether the command may not fit on the disk. Once committed, it would block all later entries, including
     * the deletes that free space.
     */
    private boolean mayOverfillDisk(ByteBuffer command) {
        if (command.remaining() < LARGE_COMMAND_BYTES
                || !raft.isLeader()
                || STORED_COPIES * (raft.replication().unappliedBytes() + command.remaining())
                        <= stateMachine.spareBytes()) {
            return false;
        }
        try {
            return CommandCodec.decode(command).mayGrowState();
        } catch (MalformedCommandException changesNothing) {
            return false;
        }
    }

    /**
     * Returns whether this command should switch the cluster to command version 5, which fixes bugs in the state
     * machine. The switch prevents downgrades, so it happens only for a command that the fixes may affect, and only if
     * all members support it.
     */
    private boolean startsCorrectedRules(ByteBuffer command) {
        int corrected = CommandCodec.FIRST_VERSION_WITH_CORRECTED_RULES;
        return raft.membership().commandVersion() < corrected
                && stateMachine.needsCorrectedRules(command)
                && allSupport(corrected);
    }

    /**
     * Returns whether this command enables history for the etcd port and must also create an empty revision. An etcd
     * client may watch from the current revision, which history cannot serve if that revision's changes were not
     * recorded.
     */
    private boolean needsEmptyRevision(ByteBuffer command) {
        return command.equals(ENABLE_FOR_ETCD)
                && stateMachine.revision() > 0
                && !stateMachine.history().hasChangesOf(stateMachine.revision())
                && allSupport(CommandCodec.version(ADVANCE_FOR_ETCD));
    }

    /**
     * Returns the command version with improvements of history to which this command should switch the cluster, or 0.
     * The switch prevents downgrades, so it happens only when history is turned on: not on an upgrade, and not when a
     * limit changes.
     */
    private int historyVersionFor(ByteBuffer command) {
        if (CommandCodec.version(command) != HistoryCommand.VERSION) {
            return 0;
        }
        int version = canSwitchTo(VERSION_WITH_OVERHEAD) ? VERSION_WITH_OVERHEAD : VERSION_WITH_TIMES;
        return canSwitchTo(version) && turnsHistoryOn(command) ? version : 0;
    }

    private boolean turnsHistoryOn(ByteBuffer command) {
        if (command.equals(ENABLE_FOR_ETCD)) {
            return raft.membership().commandVersion() < HistoryCommand.VERSION;
        }
        try {
            return command.remaining() < LARGE_COMMAND_BYTES
                    && CommandCodec.decode(command).unwrapped() instanceof HistoryCommand.Enable enable
                    && (enable.equals(new HistoryCommand.Enable(0, 0)) || !stateMachine.isHistoryEnabled());
        } catch (MalformedCommandException changesNothing) {
            return false;
        }
    }

    private boolean canSwitchTo(int historyVersion) {
        return raft.isLeader()
                && raft.membership().commandVersion() < historyVersion
                && stamper.isClockSet()
                && allSupport(historyVersion);
    }

    /** Makes the times in history begin, or resume after a restore, which lowers the command version. */
    void tick() {
        if (stateMachine.hasInterruptedTimes() && canSwitchTo(VERSION_WITH_TIMES)) {
            raft.changeMembership(
                    new MembershipChange.RequireCommandVersion(VERSION_WITH_TIMES), MembershipChange.ANY_REVISION);
        }
        stamper.tick();
    }

    private boolean allSupport(int version) {
        return raft.membership().members().stream()
                .allMatch(member -> transport.commandVersionOf(member.id()) >= version);
    }

    private Proposal proposeWithVersionUpgrade(ByteBuffer command, int version) {
        for (Member member : raft.membership().members()) {
            if (transport.commandVersionOf(member.id()) < version) {
                return new Proposal.UnsupportedByMember(member.id());
            }
        }
        Proposal required = raft.changeMembership(
                new MembershipChange.RequireCommandVersion(version), MembershipChange.ANY_REVISION);
        return required instanceof Proposal.Accepted ? raft.propose(command) : required;
    }

    /** Halts the server if the membership requires a newer command version than it supports, as after a downgrade. */
    void checkSupported(Membership membership) {
        int supported = transport.commandVersionOf(raft.self());
        if (membership.commandVersion() > supported) {
            throw new StorageException("the cluster uses commands of version " + membership.commandVersion()
                    + ", but this build supports only up to version " + supported
                    + ". Start the build that this server ran before, or a newer one.");
        }
    }
}
