package io.balsa.node.loop;

import io.balsa.kv.Outcome;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.TurnBudget;
import io.balsa.node.read.ReadyReads;
import io.balsa.node.write.PendingWrites;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Raft;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed entries in order and completes their writes, doing a limited amount of work per iteration of the
 * Raft loop. An expensive entry may span several iterations. Used only by the Raft thread.
 */
final class Applier {
    private final Raft raft;
    private final KvStateMachine stateMachine;
    private final PendingWrites writes;
    private final ReadyReads reads;
    private final AbandonedWaiters waiters;
    private final TurnBudget budget;
    private final LongSupplier nanoClock;
    private final ArrayDeque<LogEntry> backlog = new ArrayDeque<>();

    /** The outcome of the entry that is being applied, or null if it is a no-op or no entry is in progress. */
    private @Nullable Outcome outcome;

    Applier(
            Raft raft,
            KvStateMachine stateMachine,
            PendingWrites writes,
            ReadyReads reads,
            AbandonedWaiters waiters,
            TurnBudget budget,
            LongSupplier nanoClock) {
        this.raft = raft;
        this.stateMachine = stateMachine;
        this.writes = writes;
        this.reads = reads;
        this.waiters = waiters;
        this.budget = budget;
        this.nanoClock = nanoClock;
    }

    /** Returns whether more committed entries may be passed to {@link #apply} now. */
    boolean wantsEntries() {
        return backlog.isEmpty() && canApply();
    }

    /** Returns whether another loop iteration would make progress on the backlog of committed entries. */
    boolean hasWork() {
        return !backlog.isEmpty() && (stateMachine.isApplying() || canApply());
    }

    /** Returns whether applying has exhausted its budget of work or memory. */
    boolean isBehind() {
        return !backlog.isEmpty() || !budget.allowsApplying();
    }

    /** Returns the entry that the state machine is applying. */
    LogEntry current() {
        return backlog.getFirst();
    }

    private boolean canApply() {
        return stateMachine.storage().hasCapacity() && budget.allowsApplying() && !reads.holdsBackEntries();
    }

    /**
     * Applies entries up to the work limit of one loop iteration. {@code committed} must be empty unless
     * {@link #wantsEntries}.
     */
    void apply(List<LogEntry> committed) {
        if (stateMachine.isApplying()) {
            // Finish the current entry but start no other, so that waiting reads can run. They cannot be served while
            // an entry is partly applied.
            continueEntry(budget.work());
        } else if (!committed.isEmpty() || hasWork()) {
            backlog.addAll(committed);
            long start = stateMachine.work();
            long end = start + budget.work();
            while (!backlog.isEmpty() && stateMachine.work() < end) {
                if (!prepare(backlog.getFirst())) {
                    return;
                }
                outcome = begin(backlog.getFirst());
                continueEntry(end - stateMachine.work());
            }
            reads.applied(stateMachine.work() - start);
        }
    }

    /** Drops the backlog before a snapshot replaces the state, after finishing a partly applied entry. */
    void clear() {
        if (stateMachine.isApplying()) {
            continueEntry(Long.MAX_VALUE);
        }
        backlog.clear();
        waiters.clear();
    }

    private boolean prepare(LogEntry entry) {
        return entry.isNoOp()
                || entry.kind() == LogEntry.Kind.MEMBERSHIP
                || stateMachine.prepare(entry.command(), budget.work());
    }

    private @Nullable Outcome begin(LogEntry entry) {
        reads.beforeEntry();
        if (entry.isNoOp()) {
            stateMachine.applyNoOp(entry.index());
            return null;
        }
        return entry.kind() == LogEntry.Kind.MEMBERSHIP
                ? stateMachine.applyMembership(
                        entry.index(), entry.command(), entry.membership().commandVersion())
                : stateMachine.beginApply(entry.index(), entry.command());
    }

    private void continueEntry(long workMax) {
        if (stateMachine.isApplying()) {
            stateMachine.continueApply(workMax);
        }
        if (!stateMachine.isApplying()) {
            complete(backlog.removeFirst());
        }
    }

    private void complete(LogEntry entry) {
        raft.digests().applied(entry.index(), stateMachine.stateHash());
        if (outcome instanceof Outcome.Waiting waiting) {
            waiters.queued(entry.command(), waiting.lease());
        }
        if (outcome == null) {
            writes.noOpApplied(entry.id(), raft.leader());
        } else {
            writes.applied(entry.id(), outcome, nanoClock.getAsLong(), raft.leader());
        }
        outcome = null;
    }
}
