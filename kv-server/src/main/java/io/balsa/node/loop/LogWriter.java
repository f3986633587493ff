package io.balsa.node.loop;

import io.balsa.node.Observer;
import io.balsa.node.Storage;
import io.balsa.node.Timeouts;
import io.balsa.node.VoterRecorder;
import io.balsa.raft.Raft;
import io.balsa.raft.Ready;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Writes the log for the Raft loop. One plain append at a time may be flushed in the background. Every other write
 * blocks, and first waits for that flush.
 *
 * <p>The loop also waits for a flush that is overdue. A hung disk thus silences the server, so that a leader is replaced
 * and no more entries collect in memory. Used only by the Raft thread.
 */
final class LogWriter {
    private final Raft raft;
    private final Storage storage;
    private final VoterRecorder voterRecorder;
    private final Observer observer;
    private final LongSupplier nanoClock;
    private final long overdueNanosMin;
    private final long overdueNanosMax;

    private Runnable onFlushDone = () -> {};
    private Storage.@Nullable Flush flush;
    private long flushStartNanos;
    private long lastWriteNanos;

    LogWriter(Raft raft, RaftLoop.Disk disk, Observer observer, LongSupplier nanoClock, Timeouts timeouts) {
        this.raft = raft;
        this.storage = disk.log();
        this.voterRecorder = disk.voters();
        this.observer = observer;
        this.nanoClock = nanoClock;
        this.overdueNanosMin = TimeUnit.MILLISECONDS.toNanos(2L * timeouts.heartbeatMillis());
        this.overdueNanosMax = TimeUnit.MILLISECONDS.toNanos(timeouts.electionMillisMin());
    }

    /** Sets what another thread calls when a flush has ended, and the loop must run a turn. */
    void onFlushDone(Runnable wake) {
        onFlushDone = wake;
    }

    boolean isFlushing() {
        return flush != null;
    }

    /**
     * Returns whether the flush has taken twice as long as the previous write, within the limits that the timeouts set. It
     * gets the upper limit if the followers have committed its entries, because it then delays no write.
     */
    boolean isOverdue() {
        long limit = raft.replication().isAheadOfDisk()
                ? overdueNanosMax
                : Math.min(overdueNanosMax, Math.max(overdueNanosMin, 2 * lastWriteNanos));
        return nanoClock.getAsLong() - flushStartNanos >= limit;
    }

    /** Returns whether the batch needs no {@link #write}, because this call or an earlier one has started a flush. */
    boolean tryDefer(Ready ready) {
        if (ready.mayDeferWrite() && !ready.entries().isEmpty()) {
            flushStartNanos = nanoClock.getAsLong();
            flush = storage.startAppend(ready.entries(), onFlushDone);
        }
        return ready.mayDeferWrite() && flush != null;
    }

    void completeFlushIfDone() {
        if (flush != null && flush.isDone()) {
            completeFlush();
        }
    }

    /** Waits for the background flush, and reports it to Raft. */
    void completeFlush() {
        awaitFlush();
        raft.flushed((int) (TimeUnit.NANOSECONDS.toMillis(lastWriteNanos) / Timeouts.TICK_MILLIS));
    }

    /** Waits for the background flush, if any. Raft is not told, because it may have replaced those entries. */
    void awaitFlush() {
        if (flush != null) {
            written(flush.finish());
            flush = null;
        }
    }

    /** Blocks until the batch and all earlier ones are durable. */
    void write(Ready ready) {
        awaitFlush();
        if (ready.needsWrite()) {
            long startedAt = nanoClock.getAsLong();
            storage.write(ready.hardState(), ready.entries());
            written(nanoClock.getAsLong() - startedAt);
        }
    }

    private void written(long nanos) {
        lastWriteNanos = nanos;
        observer.committed(nanos);
        voterRecorder.awaitRecorded();
    }
}
