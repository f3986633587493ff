package io.balsa.node.write;

import io.balsa.kv.CommandVersions;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.StorageException;
import io.balsa.node.Transport;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.Proposal;
import io.balsa.raft.Raft;
import java.nio.ByteBuffer;

/**
 * Decides when the cluster switches to a newer one of the {@link CommandVersions}.
 *
 * <p>A server that does not support a command would skip it and diverge. The first command of a new version is
 * therefore rejected until every member has announced support for that version. It is then preceded by a membership
 * entry that requires the version, so that older servers are rejected even after a leader change. Used only by the Raft
 * thread.
 */
public final class VersionActivation {
    private static final ByteBuffer ENABLE_FOR_ETCD = CommandCodec.encode(new HistoryCommand.EnableForEtcd());
    private static final ByteBuffer ADVANCE_FOR_ETCD = CommandCodec.encode(new HistoryCommand.AdvanceForEtcd());

    /** A command of this size cannot be one that enables history, so it need not be decoded. */
    private static final int LARGE_COMMAND_BYTES = 2 << 10;

    private final Raft raft;
    private final Transport transport;
    private final HistoryStamper stamper;
    private final KvStateMachine stateMachine;

    public VersionActivation(Raft raft, Transport transport, HistoryStamper stamper, KvStateMachine stateMachine) {
        this.raft = raft;
        this.transport = transport;
        this.stamper = stamper;
        this.stateMachine = stateMachine;
    }

    /** Returns the requested command, or a newer one that replaces it if all members support that. */
    ByteBuffer substitute(ByteBuffer requested) {
        return needsEmptyRevision(requested) ? ADVANCE_FOR_ETCD.duplicate() : requested;
    }

    /** Returns the version that must be active for {@code command}, the {@link #substitute} of {@code requested}. */
    int requiredFor(ByteBuffer requested, ByteBuffer command) {
        int version = CommandCodec.version(command);
        if (version >= CommandVersions.LEASES && startsCorrectedRules(command)) {
            version = Math.max(version, CommandVersions.CORRECTED_RULES);
        }
        return Math.max(version, historyVersionFor(requested));
    }

    /** Proposes the command, after a switch to {@code version} if the cluster uses an older one. */
    Proposal propose(ByteBuffer command, int version) {
        return version <= raft.membership().commandVersion() || !raft.isLeader()
                ? raft.propose(command)
                : proposeWithVersionUpgrade(command, version);
    }

    /**
     * Returns whether this command should switch the cluster to command version 5, which fixes bugs in the state
     * machine. The switch prevents downgrades, so it happens only for a command that the fixes may affect, and only if
     * all members support it.
     */
    private boolean startsCorrectedRules(ByteBuffer command) {
        int corrected = CommandVersions.CORRECTED_RULES;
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
                && !stateMachine.history().status().hasChangesOf(stateMachine.revision())
                && allSupport(CommandCodec.version(ADVANCE_FOR_ETCD));
    }

    /**
     * Returns the command version with improvements of history to which this command should switch the cluster, or 0.
     * The switch prevents downgrades, so it happens only when history is turned on: not on an upgrade, and not when a
     * limit changes.
     */
    private int historyVersionFor(ByteBuffer command) {
        if (CommandCodec.version(command) != CommandVersions.HISTORY) {
            return 0;
        }
        int version = canSwitchTo(CommandVersions.HISTORY_OVERHEAD)
                ? CommandVersions.HISTORY_OVERHEAD
                : CommandVersions.HISTORY_TIMES;
        return canSwitchTo(version) && turnsHistoryOn(command) ? version : 0;
    }

    private boolean turnsHistoryOn(ByteBuffer command) {
        if (command.equals(ENABLE_FOR_ETCD)) {
            return raft.membership().commandVersion() < CommandVersions.HISTORY;
        }
        try {
            return command.remaining() < LARGE_COMMAND_BYTES
                    && CommandCodec.decode(command).unwrapped() instanceof HistoryCommand.Enable enable
                    && (enable.equals(new HistoryCommand.Enable(0, 0))
                            || !stateMachine.history().isEnabled());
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

    /** Resumes the times in history after a restore, which lowers the command version. */
    void resumeHistoryTimes() {
        if (stateMachine.history().hasInterruptedTimes() && canSwitchTo(CommandVersions.HISTORY_TIMES)) {
            raft.changeMembership(
                    new MembershipChange.RequireCommandVersion(CommandVersions.HISTORY_TIMES),
                    MembershipChange.ANY_REVISION);
        }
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
    public void checkSupported(Membership membership) {
        int supported = transport.commandVersionOf(raft.self());
        if (membership.commandVersion() > supported) {
            throw new StorageException("the cluster uses commands of version " + membership.commandVersion()
                    + ", but this build supports only up to version " + supported
                    + ". Start the build that this server ran before, or a newer one.");
        }
    }
}
