package io.balsa.node;

import io.balsa.kv.QueryResult;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.raft.Raft;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Predicate;

/**
 * Executes the reads for which the state is recent enough, within each turn's budget. A read that waits stays linearizable: it sees
 * a later state, still before its response. Owned by the Raft thread.
 */
final class ReadyReads {
    private record Queued(WaitingReads.Read read, Consistency consistency) {}

    private static final class Lane {
        final ArrayDeque<Queued> queue = new ArrayDeque<>();
        long turnWork;
    }

    private final Raft raft;
    private final KvStateMachine stateMachine;
    private final Observer observer;
    private final TurnBudget budget;

    // Separate, so that a get does not wait for a thousand listings.
    private final Lane points = new Lane();
    private final Lane scans = new Lane();

    /** Unlike a scan, a read of history that spans turns does not delay entries. */
    private final Lane history = new Lane();

    /** Sampled once per turn, so that neither lane starves the other. */
    private boolean hasMemory = true;

    /** Whether the first queued scan has begun. */
    private boolean scanning;

    /** The entries that a scan has delayed are applied before the next scan begins. */
    private long delayedIndex;

    ReadyReads(Raft raft, KvStateMachine stateMachine, Observer observer, TurnBudget budget) {
        this.raft = raft;
        this.stateMachine = stateMachine;
        this.observer = observer;
        this.budget = budget;
    }

    int size() {
        return points.queue.size() + scans.queue.size() + history.queue.size();
    }

    /** Whether another turn would serve more. */
    boolean hasWork() {
        boolean hasScan = !scans.queue.isEmpty() && stateMachine.lastApplied() >= delayedIndex;
        return scanning || ((hasScan || !points.queue.isEmpty() || !history.queue.isEmpty()) && budget.allowsReads());
    }

    /** Whether a scan spans turns now. Applying an entry would restart it. */
    boolean isScanning() {
        return scanning;
    }

    void beginTurn() {
        points.turnWork = 0;
        scans.turnWork = 0;
        history.turnWork = 0;
        hasMemory = budget.allowsReads();
    }

    /** Serves the read now if the budget allows, and otherwise in a later turn. */
    void add(WaitingReads.Read read, Consistency consistency, long nowNanos) {
        Lane lane = read.query().readsHistory() ? history : read.query().isScan() ? scans : points;
        if (!lane.queue.isEmpty() || !isOpen(lane) || !execute(lane, read, consistency, nowNanos)) {
            lane.queue.add(new Queued(read, consistency));
        }
    }

    void serveQueued(long nowNanos) {
        serveQueued(points, nowNanos);
        serveQueued(scans, nowNanos);
        serveQueued(history, nowNanos);
    }

    private void serveQueued(Lane lane, long nowNanos) {
        while (!lane.queue.isEmpty() && isOpen(lane)) {
            Queued next = lane.queue.remove();
            if (!execute(lane, next.read(), next.consistency(), nowNanos)) {
                lane.queue.addFirst(next);
                scanning |= lane == scans;
                return;
            }
            if (scanning && lane == scans) {
                scanning = false;
                delayedIndex = raft.commitIndex();
            }
        }
    }

    private boolean isOpen(Lane lane) {
        boolean mayRun =
                lane != scans ? hasMemory : scanning || (hasMemory && stateMachine.lastApplied() >= delayedIndex);
        return mayRun && lane.turnWork < budget.work() && !stateMachine.isApplying();
    }

    /** Returns false if the read needs another turn. */
    private boolean execute(Lane lane, WaitingReads.Read read, Consistency consistency, long nowNanos) {
        if (read.reply() instanceof OptionalRead optional && !optional.isNeeded()) {
            optional.accept(new ReadResult.Refused(Refusal.BUSY, raft.leader(), raft.currentTerm()));
            return true;
        }
        long before = stateMachine.work();
        QueryResult result = stateMachine.querySlice(read.query(), budget.work());
        lane.turnWork += stateMachine.work() - before;
        if (result == null) {
            return false;
        }
        observer.readServed(consistency, nowNanos - read.startedAtNanos());
        read.reply().accept(new ReadResult.Served(result, consistency, raft.leader(), raft.currentTerm()));
        return true;
    }

    void removeIf(Predicate<WaitingReads.Read> refused) {
        Queued first = scans.queue.peek();
        Queued firstOfHistory = history.queue.peek();
        for (Lane lane : List.of(points, scans, history)) {
            lane.queue.removeIf(queued -> refused.test(queued.read()));
        }
        scanning &= first != null && first.equals(scans.queue.peek());
        if (firstOfHistory != null && !firstOfHistory.equals(history.queue.peek())) {
            stateMachine.abandonHistoryQuery();
        }
    }
}
