package io.balsa.node.loop;

import io.balsa.kv.Access;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.raft.Raft;

/**
 * Decides when a leader sends a commit notice: a message without entries, from which its peers and their watches learn
 * of a change.
 *
 * <p>The notice is due immediately, unless the leader is busy: if an append followed the previous change within a
 * millisecond, the next append gets that long to carry the commit index. Entries that change neither the revision nor
 * the permissions, such as lease renewals, get no notice. Used only by the Raft thread.
 */
final class CommitNotices {
    private static final long BUSY_NANOS = 1_000_000;

    private final Raft raft;
    private final KvStateMachine stateMachine;

    // The latest change.
    private long revision;
    private Access access;
    private long index;
    private long appliedAtNanos;
    private long lastLogIndex;

    private boolean isBusy;
    private boolean isPending;
    private long dueNanos;

    CommitNotices(Raft raft, KvStateMachine stateMachine) {
        this.raft = raft;
        this.stateMachine = stateMachine;
        this.revision = stateMachine.revision();
        this.access = stateMachine.access();
    }

    /** Updates the pending notice, after a turn has sent its messages and applied its entries. */
    void update(long nowNanos) {
        isPending = isPending && raft.replication().hasUnsentCommit(index);
        isBusy = isBusy
                || (index > 0
                        && nowNanos - appliedAtNanos <= BUSY_NANOS
                        && raft.lastLog().index() > lastLogIndex);
        if (stateMachine.revision() == revision && stateMachine.access() == access) {
            return;
        }
        revision = stateMachine.revision();
        access = stateMachine.access();
        index = raft.commitIndex();
        appliedAtNanos = nowNanos;
        lastLogIndex = raft.lastLog().index();
        if (!isPending) {
            isPending = raft.replication().hasUnsentCommit(index);
            dueNanos = isBusy ? nowNanos + BUSY_NANOS : nowNanos;
        }
        isBusy = false;
    }

    long nanosUntilDue(long nowNanos) {
        return isPending ? Math.max(0, dueNanos - nowNanos) : RaftLoop.NEVER;
    }

    void send() {
        isPending = false;
        raft.announceCommit(index);
    }
}
