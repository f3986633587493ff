package io.balsa.node;

import io.balsa.kv.KvStateMachine;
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

    /** Sampled once per turn, so that neither lane starves the other. */
    private boolean hasMemory = true;

    ReadyReads(Raft raft, KvStateMachine stateMachine, Observer observer, TurnBudget budget) {
        this.raft = raft;
        this.stateMachine = stateMachine;
        this.observer = observer;
        this.budget = budget;
    }

    int size() {
        return points.queue.size() + scans.queue.size();
    }

    /** Whether another turn would serve more. */
    boolean hasWork() {
        return size() > 0 && budget.allowsReads();
    }

    void beginTurn() {
        points.turnWork = 0;
        scans.turnWork = 0;
        hasMemory = budget.allowsReads();
    }

    /** Serves the read now if the budget allows, and otherwise in a later turn. */
    void add(WaitingReads.Read read, Consistency consistency, long nowNanos) {
        Lane lane = read.query().isScan() ? scans : points;
        if (lane.queue.isEmpty() && isOpen(lane)) {
            execute(lane, read, consistency, nowNanos);
        } else {
            lane.queue.add(new Queued(read, consistency));
        }
    }

    void serveQueued(long nowNanos) {
        serveQueued(points, nowNanos);
        serveQueued(scans, nowNanos);
    }

    private void serveQueued(Lane lane, long nowNanos) {
        while (!lane.queue.isEmpty() && isOpen(lane)) {
            Queued next = lane.queue.remove();
            execute(lane, next.read(), next.consistency(), nowNanos);
        }
    }

    private boolean isOpen(Lane lane) {
        return hasMemory && lane.turnWork < budget.work() && !stateMachine.isApplying();
    }

    private void execute(Lane lane, WaitingReads.Read read, Consistency consistency, long nowNanos) {
        if (read.reply() instanceof OptionalRead optional && !optional.isNeeded()) {
            optional.accept(new ReadResult.Refused(Refusal.BUSY, raft.leader(), raft.currentTerm()));
            return;
        }
        long before = stateMachine.work();
        observer.readServed(consistency, nowNanos - read.startedAtNanos());
        read.reply()
                .accept(new ReadResult.Served(
                        stateMachine.query(read.query()), consistency, raft.leader(), raft.currentTerm()));
        lane.turnWork += stateMachine.work() - before;
    }

    void removeIf(Predicate<WaitingReads.Read> refused) {
        for (Lane lane : List.of(points, scans)) {
            lane.queue.removeIf(queued -> refused.test(queued.read()));
        }
    }
}
