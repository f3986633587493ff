package io.balsa.node;

import io.balsa.kv.Outcome;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Raft;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed entries in order, within each turn's budget, and completes their writes. A heavy entry spans several turns.
 * Owned by the Raft thread.
 */
final class Applier {
    private final Raft raft;
    private final KvStateMachine stateMachine;
    private final PendingWrites writes;
    private final WritePacer pacer;
    private final ReadyReads reads;
    private final TurnBudget budget;
    private final LongSupplier nanoClock;
    private final ArrayDeque<LogEntry> backlog = new ArrayDeque<>();

    /** Of the first entry of the backlog, once that has begun; null for a no-op. */
    private @Nullable Outcome outcome;

    /** What the first entry of the backlog has cost to prepare in earlier turns. */
    private long earlierWork;

    private long workBeforeEntry;

    Applier(
            Raft raft,
            KvStateMachine stateMachine,
            PendingWrites writes,
            WritePacer pacer,
            ReadyReads reads,
            TurnBudget budget,
            LongSupplier nanoClock) {
        this.raft = raft;
        this.stateMachine = stateMachine;
        this.writes = writes;
        this.pacer = pacer;
        this.reads = reads;
        this.budget = budget;
        this.nanoClock = nanoClock;
    }

    /** Whether it accepts more entries now. */
    boolean wantsEntries() {
        return backlog.isEmpty() && hasRoom();
    }

    /** Whether another turn would make progress on the entries that it has. */
    boolean hasWork() {
        return !backlog.isEmpty() && (stateMachine.isApplying() || hasRoom());
    }

    private boolean hasRoom() {
        return stateMachine.hasRoom() && budget.allowsApplying() && !reads.isScanning();
    }

    /** Does one turn's work; {@code committed} is empty unless it {@link #wantsEntries}. */
    void apply(List<LogEntry> committed) {
        if (stateMachine.isApplying()) {
            // No other entry begins in this turn: reads are served only between entries.
            proceed(budget.work());
        } else if (!committed.isEmpty() || hasWork()) {
            backlog.addAll(committed);
            long end = stateMachine.work() + budget.work();
            while (!backlog.isEmpty() && stateMachine.work() < end) {
                workBeforeEntry = stateMachine.work();
                if (!prepare(backlog.getFirst())) {
                    earlierWork += stateMachine.work() - workBeforeEntry;
                    return;
                }
                outcome = begin(backlog.getFirst());
                proceed(end - stateMachine.work());
            }
        }
    }

    /** Drops the entries that a snapshot is about to replace. The state cannot be replaced in the middle of one. */
    void clear() {
        if (stateMachine.isApplying()) {
            proceed(Long.MAX_VALUE);
        }
        backlog.clear();
    }

    private boolean prepare(LogEntry entry) {
        return entry.isNoOp()
                || entry.kind() == LogEntry.Kind.MEMBERSHIP
                || stateMachine.prepare(entry.command(), budget.work());
    }

    private @Nullable Outcome begin(LogEntry entry) {
        if (entry.isNoOp()) {
            stateMachine.applyNoOp(entry.index());
            return null;
        }
        return entry.kind() == LogEntry.Kind.MEMBERSHIP
                ? stateMachine.applyMembership(
                        entry.index(), entry.command(), entry.membership().commandVersion())
                : stateMachine.beginApply(entry.index(), entry.command());
    }

    private void proceed(long workMax) {
        if (stateMachine.isApplying()) {
            stateMachine.continueApply(workMax);
        }
        if (!stateMachine.isApplying()) {
            complete(backlog.removeFirst());
        }
    }

    private void complete(LogEntry entry) {
        raft.digests().applied(entry.index(), stateMachine.stateHash());
        pacer.applied(entry.index(), earlierWork + stateMachine.work() - workBeforeEntry);
        earlierWork = 0;
        if (outcome == null) {
            writes.overtaken(entry.id(), raft.leader());
        } else {
            writes.applied(entry.id(), outcome, nanoClock.getAsLong(), raft.leader());
        }
        outcome = null;
    }
}
