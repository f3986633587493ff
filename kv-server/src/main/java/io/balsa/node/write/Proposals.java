package io.balsa.node.write;

import io.balsa.kv.CommandVersions;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.raft.Proposal;
import io.balsa.raft.Raft;
import java.nio.ByteBuffer;

/**
 * Proposes commands to the leader's log, each after the clock updates and the version switch that it needs. Used only
 * by the Raft thread.
 */
public final class Proposals {
    /**
     * The size from which a command is checked against the free disk space. Smaller commands fill a disk slowly enough
     * for the periodic check behind {@code SpaceGuard} to notice in time.
     */
    private static final int LARGE_COMMAND_BYTES = 2 << 10;

    /** How many times a value is stored on disk: in the current state and in history. */
    private static final int STORED_COPIES = 2;

    private final Raft raft;
    private final VersionActivation versions;
    private final LeaseClock leaseClock;
    private final HistoryStamper stamper;
    private final KvStateMachine stateMachine;

    public Proposals(
            Raft raft,
            VersionActivation versions,
            LeaseClock leaseClock,
            HistoryStamper stamper,
            KvStateMachine stateMachine) {
        this.raft = raft;
        this.versions = versions;
        this.leaseClock = leaseClock;
        this.stamper = stamper;
        this.stateMachine = stateMachine;
    }

    /**
     * Proposes a command like {@link Raft#propose}. Returns {@link Proposal.UnsupportedByMember} if a member does not support
     * the command's version, and {@link Proposal.Rejected} if the switch to it must wait for an earlier entry's commit.
     */
    public Proposal propose(ByteBuffer command) {
        if (mayOverfillDisk(command)) {
            return new Proposal.Busy(
                    raft.replication().unappliedBytes(), stateMachine.storage().spareBytes());
        }
        Proposal rejectedVersion = versions.activate(CommandCodec.version(command));
        if (rejectedVersion != null) {
            return rejectedVersion;
        }
        if (CommandCodec.versionWithoutWriteId(command) >= CommandVersions.LEASES) {
            leaseClock.beforeTtl();
        }
        Proposal rejectedStamp = stamper.stampIfDue();
        return rejectedStamp != null ? rejectedStamp : raft.propose(command);
    }

    /**
     * Returns whether the command may not fit on the disk. Once committed, it would block all later entries, including
     * the deletes that free space.
     */
    private boolean mayOverfillDisk(ByteBuffer command) {
        if (command.remaining() < LARGE_COMMAND_BYTES
                || !raft.isLeader()
                || STORED_COPIES * (raft.replication().unappliedBytes() + command.remaining())
                        <= stateMachine.storage().spareBytes()) {
            return false;
        }
        try {
            return CommandCodec.decode(command).mayGrowState();
        } catch (MalformedCommandException changesNothing) {
            return false;
        }
    }

    /**
     * Raises a new or upgraded cluster to {@link CommandVersions#FLOOR} as soon as its leader can. While history is on, raises it to
     * {@link CommandVersions#UNRECORDED_VALUES} once all members support that, because a lease can end at any time.
     */
    void activateVersions() {
        if (!stateMachine.history().isEnabled()
                || versions.activate(CommandVersions.UNRECORDED_VALUES) instanceof Proposal.UnsupportedByMember) {
            var _ = versions.activate(CommandVersions.FLOOR);
        }
    }

    public void tick() {
        stamper.tick();
    }
}
