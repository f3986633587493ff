package io.balsa.node;

import java.util.ArrayDeque;

/**
 * Estimates and limits the work of the writes that a leader has proposed and not yet applied. The limit shrinks while
 * the server applies slowly, for example on a busy host. Used only by the Raft thread.
 */
final class WriteWindow {
    /** The estimated work per byte of a command, which is flushed, replicated, applied and checkpointed. */
    private static final int WORK_PER_BYTE = 4;

    /**
     * The limit on the total {@link WriteWeight} of in-flight writes whose real cost has not been measured yet. The
     * Java client's largest batch just fits. This bounds the costs that samples miss, such as those of range deletes.
     */
    private static final int UNMEASURED_WEIGHT_MAX = 520;

    /**
     * The total {@link WriteWeight} between two samples. Looking up every write's values would slow down small writes.
     * It is prime, so that samples do not keep falling on the same position of a repeating batch.
     */
    private static final int SAMPLE_INTERVAL = 31;

    /** The target time for committing and applying a full window of writes. */
    private static final long TARGET_TICKS = 200 / Timeouts.TICK_MILLIS;

    /**
     * The writes proposed in one loop iteration, at the indexes after {@code previousIndex} up to {@code lastIndex}.
     *
     * @param tick the tick at which they were proposed
     * @param workBefore the value of {@link #appliedWork} at that time
     */
    private record Group(
            long previousIndex, long lastIndex, long weight, long bytes, long estimate, long tick, long workBefore) {}

    private final long workMin;
    private final long workMax;
    private final ArrayDeque<Group> groups = new ArrayDeque<>();
    private long limit;
    private long estimate;
    private long weightSinceSample;
    private long turnWeight;
    private long turnBytes;
    private long turnEstimate;

    /** The work spent so far on applying the oldest group of writes. */
    private long measuredWork;

    /**
     * The measured or sampled cost of recent writes, divided by their {@link WriteWeight}. It excludes the cost that is
     * due to the size of the commands.
     */
    private long workPerWeight;

    /** The total cost of all applied entries, including those that this window does not track. */
    private long appliedWork;

    WriteWindow(long workMin, long workMax) {
        this.workMin = workMin;
        this.workMax = workMax;
        this.limit = workMax;
    }

    boolean hasCapacity() {
        return estimate < limit;
    }

    /** Returns whether {@link #sampled} must be called before a write of this weight is added. */
    boolean needsSample(int weight) {
        return weightSinceSample + weight > SAMPLE_INTERVAL;
    }

    /**
     * Records the size of the stored values that the next write will read. This reveals a burst of writes to large
     * values before the first of them has been applied.
     */
    void sampled(long valueBytes, int weight) {
        weightSinceSample = 0;
        workPerWeight = Math.max(workPerWeight, valueBytes / weight);
    }

    /**
     * Adds a write's estimated cost to the window.
     *
     * @param waited whether the write had to queue behind other writes. If so, its cost is estimated from the measured
     *     cost of recent writes. If not, it may start a new burst of much costlier writes, so the estimate has a lower
     *     bound
     */
    void add(int bytes, int weight, boolean waited) {
        long each = waited ? workPerWeight : Math.max(workPerWeight, limit / UNMEASURED_WEIGHT_MAX);
        long work = Math.max((long) WORK_PER_BYTE * bytes, weight * each);
        estimate += work;
        turnEstimate += work;
        weightSinceSample += weight;
        turnWeight += weight;
        turnBytes += bytes;
    }

    /**
     * Records that the writes of this loop iteration extended the log from {@code previousIndex} to {@code lastIndex}.
     */
    void proposed(long previousIndex, long lastIndex, long tick) {
        if (lastIndex <= previousIndex) {
            estimate -= turnEstimate;
        } else if (turnWeight > 0) {
            groups.add(new Group(previousIndex, lastIndex, turnWeight, turnBytes, turnEstimate, tick, appliedWork));
        }
        turnWeight = 0;
        turnBytes = 0;
        turnEstimate = 0;
    }

    void applied(long index, long work, long tick) {
        appliedWork += work;
        Group first = groups.peek();
        if (first == null || index <= first.previousIndex()) {
            return;
        }
        measuredWork += work;
        if (index >= first.lastIndex()) {
            groups.remove();
            estimate -= first.estimate();
            long beyondSize = measuredWork - WORK_PER_BYTE * first.bytes();
            // Lower the estimate gradually, because a few cheap writes do not predict the next ones.
            workPerWeight = Math.max(beyondSize / first.weight(), workPerWeight / 2);
            measuredWork = 0;
            appliedWork += Math.max(0, -beyondSize);
            resize(appliedWork - first.workBefore(), tick - first.tick());
        }
    }

    /** Adapts the limit on unapplied work to the latest apply rate, which is {@code work} in {@code ticks}. */
    private void resize(long work, long ticks) {
        // If the writes were applied quickly, the time was mostly the network round trip and says little about the
        // apply rate. In that case, just double the limit.
        long wanted = ticks <= TARGET_TICKS / 2 ? 2 * limit : work * TARGET_TICKS / ticks;
        limit = Math.max(workMin, Math.min(workMax, wanted));
    }

    /** Stops tracking the writes of earlier loop iterations, because another leader may replace their entries. */
    void clear() {
        groups.clear();
        estimate = turnEstimate;
        measuredWork = 0;
    }
}
