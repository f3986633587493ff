package io.balsa.node;

import io.balsa.kv.machine.ValueSizes;
import io.balsa.raft.Raft;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Limits the rate at which writes enter the leader's log. It bounds the bytes that one iteration of the Raft loop must
 * flush, and the cost of the unapplied entries, which delay every later one. Writes beyond these limits are queued in
 * order, with two exceptions: lease renewals are never queued, and other writes may overtake {@link WriteWeight#isHeavy
 * heavy} ones. Used only by the Raft thread.
 */
final class WritePacer {
    /**
     * Limits the backlog of unapplied writes in the log to what this many iterations of the Raft loop can apply. The
     * limit applies separately to cheap and to expensive writes.
     */
    private static final int WINDOW_TURNS = 8;

    /** A {@link WriteRequest} whose timeout has been converted to a deadline. */
    record Write(ByteBuffer command, long since, long deadlineTick, Consumer<WriteResult> reply) {}

    private record Queued(Write write, int weight, boolean waited, long sequence, long expiryTick) {}

    private record Lane(ArrayDeque<Queued> queue, WriteWindow window) {
        long firstSequence() {
            return queue.isEmpty() ? Long.MAX_VALUE : queue.getFirst().sequence();
        }
    }

    private final Raft raft;
    private final long turnBytesMax;
    private final ValueSizes valueSizes;
    private final Consumer<Write> propose;
    private final Lane light;
    private final Lane heavy;
    private long turnBytes;
    private long sequence;
    private long term;
    private long indexBeforeTurn;
    private long tick;

    WritePacer(Raft raft, long turnWork, ValueSizes valueSizes, Consumer<Write> propose) {
        this.raft = raft;
        this.turnBytesMax = turnWork;
        this.valueSizes = valueSizes;
        this.propose = propose;
        this.light = new Lane(new ArrayDeque<>(), new WriteWindow(turnWork, WINDOW_TURNS * turnWork));
        this.heavy = new Lane(new ArrayDeque<>(), new WriteWindow(turnWork, WINDOW_TURNS * turnWork));
    }

    /** Proposes the write now or queues it. It is queued for at most half its timeout, to leave time for the commit. */
    void add(Write write, long tick) {
        int weight = WriteWeight.of(write.command());
        Lane lane = WriteWeight.isHeavy(weight) ? heavy : light;
        if (weight == WriteWeight.NONE) {
            propose.accept(write);
        } else if (light.queue().isEmpty() && lane.queue().isEmpty() && turnBytes < turnBytesMax && hasCapacity(lane)) {
            admit(lane, write, weight, false);
        } else {
            // Waiting only for light writes reveals nothing about the cost of a heavy one.
            boolean waited = !WriteWeight.isHeavy(weight) || !hasCapacity(lane);
            lane.queue().add(new Queued(write, weight, waited, sequence++, (tick + write.deadlineTick()) / 2));
        }
    }

    void beginTurn() {
        turnBytes = 0;
        indexBeforeTurn = raft.lastLog().index();
        if (term != raft.currentTerm()) {
            term = raft.currentTerm();
            light.window().clear();
            heavy.window().clear();
        }
        for (Lane lane = next(); lane != null && turnBytes < turnBytesMax; lane = next()) {
            Queued first = lane.queue().remove();
            admit(lane, first.write(), first.weight(), first.waited());
        }
    }

    private @Nullable Lane next() {
        if (heavy.firstSequence() < light.firstSequence() && hasCapacity(heavy)) {
            return heavy;
        }
        return !light.queue().isEmpty() && hasCapacity(light) ? light : null;
    }

    private boolean hasCapacity(Lane lane) {
        return lane.window().hasCapacity() || !raft.isLeader();
    }

    private void admit(Lane lane, Write write, int weight, boolean waited) {
        turnBytes += write.command().remaining();
        if (raft.isLeader()) {
            if (lane.window().needsSample(weight)) {
                lane.window().sampled(valueSizes.of(write.command()), weight);
            }
            lane.window().add(write.command().remaining(), weight, waited);
        }
        propose.accept(write);
    }

    /** Records the log indexes of the writes that this loop iteration proposed. Called after its last proposal. */
    void proposed(long now) {
        tick = now;
        long lastIndex = raft.lastLog().index();
        light.window().proposed(indexBeforeTurn, lastIndex, tick);
        heavy.window().proposed(indexBeforeTurn, lastIndex, tick);
    }

    /** Records the measured cost of applying the entry at {@code index}. */
    void applied(long index, long work) {
        light.window().applied(index, work, tick);
        heavy.window().applied(index, work, tick);
    }

    /** Returns whether the next loop iteration could propose a queued write. */
    boolean hasWork() {
        return next() != null;
    }

    /** Removes and returns the queued writes whose waiting time has expired by {@code tick}. */
    List<Write> takeExpired(long tick) {
        List<Write> expired = new ArrayList<>();
        Predicate<Queued> take = queued -> queued.expiryTick() <= tick && expired.add(queued.write());
        light.queue().removeIf(take);
        heavy.queue().removeIf(take);
        return expired;
    }

    int size() {
        return light.queue().size() + heavy.queue().size();
    }
}
