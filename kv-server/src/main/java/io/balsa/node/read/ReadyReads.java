package io.balsa.node.read;

import io.balsa.kv.QueryResult;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Consistency;
import io.balsa.node.Observer;
import io.balsa.node.OptionalRead;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.TurnBudget;
import io.balsa.raft.Raft;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Predicate;

/**
 * Executes reads once the state is recent enough for them, doing a limited amount of work per iteration of the Raft
 * loop. A read that is deferred stays linearizable, because it sees a state from between its request and its response.
 * Used only by the Raft thread.
 */
public final class ReadyReads {
    /**
     * The work that waiting history reads get for each unit of work that the leader applies. A read of a past revision
     * must undo every later write to its keys, and reads a whole block of history for each. With an equal share, a few
     * concurrent lists would thus fall ever further behind the writes.
     */
    private static final int HISTORY_SHARE = 8;

    private record Queued(WaitingReads.Read read, Consistency consistency, long readIndex) {}

    private static final class Lane {
        final ArrayDeque<Queued> queue = new ArrayDeque<>();
        long turnWork;
    }

    private final Raft raft;
    private final KvStateMachine stateMachine;
    private final Observer observer;
    private final TurnBudget budget;
    private final RecentRevisions revisions = new RecentRevisions();

    // Separate queues, so that a single-key read does not wait behind many range scans.
    private final Lane points = new Lane();
    private final Lane scans = new Lane();

    /**
     * The queue for reads of past revisions. Entries can still be applied while such a read is spread over several loop
     * iterations, whereas a scan of the current keys holds them back.
     */
    private final Lane history = new Lane();

    /**
     * Whether the results that await encoding leave enough memory for more reads. Sampled once per loop iteration, so
     * that no queue starves another.
     */
    private boolean withinResultBudget = true;

    /** Whether the first queued scan has begun. */
    private boolean scanning;

    /**
     * The commit index when the last range scan that took several loop iterations ended. No entries are applied during
     * such a scan, so the next scan waits until the state machine has caught up to this index.
     */
    private long delayedIndex;

    /** The work that history reads may still do before the leader applies more entries. */
    private long historyCredit;

    public ReadyReads(Raft raft, KvStateMachine stateMachine, Observer observer, TurnBudget budget) {
        this.raft = raft;
        this.stateMachine = stateMachine;
        this.observer = observer;
        this.budget = budget;
    }

    public int size() {
        return points.queue.size() + scans.queue.size() + history.queue.size();
    }

    /** Returns whether another loop iteration could serve more reads. */
    public boolean hasWork() {
        boolean hasScan = !scans.queue.isEmpty() && stateMachine.lastApplied() >= delayedIndex;
        return scanning || ((hasScan || !points.queue.isEmpty() || !history.queue.isEmpty()) && budget.allowsReads());
    }

    /**
     * Returns whether no entry may be applied now, because that would restart a paused range scan, or history reads have not
     * had their share. Only a leader can slow down the writers; a follower would merely fall behind.
     */
    public boolean holdsBackEntries() {
        return scanning || (historyCredit > 0 && !history.queue.isEmpty() && withinResultBudget && raft.isLeader());
    }

    /** Reports the work that this loop iteration has spent on applying entries. */
    public void applied(long work) {
        historyCredit = HISTORY_SHARE * Math.min(work, budget.work());
    }

    /** Returns the work that this loop iteration has spent on history reads. */
    public long historyWork() {
        return history.turnWork;
    }

    public void beginTurn() {
        points.turnWork = 0;
        scans.turnWork = 0;
        history.turnWork = 0;
        withinResultBudget = budget.allowsReads();
    }

    /** Notes the current revision before the next entry changes it. */
    public void beforeEntry() {
        revisions.record(stateMachine.lastApplied(), stateMachine.revision());
    }

    /**
     * Serves the read now if the work and memory limits allow, and otherwise in a later loop iteration.
     *
     * @param readIndex 0 for a stale read
     */
    public void add(WaitingReads.Read read, Consistency consistency, long readIndex, long nowNanos) {
        Lane lane = read.query().readsHistory() ? history : read.query().isScan() ? scans : points;
        if (!lane.queue.isEmpty() || !canServe(lane) || !execute(lane, read, consistency, readIndex, nowNanos)) {
            lane.queue.add(new Queued(read, consistency, readIndex));
        }
    }

    void serveQueued(long nowNanos) {
        serveQueued(points, nowNanos);
        serveQueued(scans, nowNanos);
        serveQueued(history, nowNanos);
    }

    private void serveQueued(Lane lane, long nowNanos) {
        while (!lane.queue.isEmpty() && canServe(lane)) {
            Queued next = lane.queue.remove();
            if (!execute(lane, next.read(), next.consistency(), next.readIndex(), nowNanos)) {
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

    private boolean canServe(Lane lane) {
        boolean mayRun = lane != scans
                ? withinResultBudget
                : scanning || (withinResultBudget && stateMachine.lastApplied() >= delayedIndex);
        return mayRun && lane.turnWork < budget.work() && !stateMachine.isApplying();
    }

    /**
     * Runs a read up to the work limit. Returns true if it completed, or false if it must continue in the next loop
     * iteration.
     */
    private boolean execute(Lane lane, WaitingReads.Read read, Consistency consistency, long readIndex, long nowNanos) {
        if (read.reply() instanceof OptionalRead optional && !optional.isNeeded()) {
            optional.accept(new ReadResult.Refused(Refusal.BUSY, raft.leader(), raft.currentTerm()));
            return true;
        }
        long before = stateMachine.work();
        QueryResult result = stateMachine.querySlice(read.query(), budget.work());
        long work = stateMachine.work() - before;
        lane.turnWork += work;
        if (lane == history) {
            historyCredit -= work;
        }
        if (result == null) {
            return false;
        }
        observer.readServed(consistency, nowNanos - read.startedAtNanos());
        long arrivalRevision = revisions.at(readIndex, result.revision());
        read.reply()
                .accept(new ReadResult.Served(result, consistency, raft.leader(), raft.currentTerm(), arrivalRevision));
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
            stateMachine.history().abandonQuery();
        }
    }
}
