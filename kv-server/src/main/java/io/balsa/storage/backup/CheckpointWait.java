package io.balsa.storage.backup;

import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/** Waits without blocking for the checkpoint that a backup needs. Owned by the event loop of the backup's request. */
public final class CheckpointWait {
    public static final int SECONDS_MAX = 30;

    private static final int POLL_MILLIS = 20;

    private final long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS_MAX);
    private final long index;
    private final LongSupplier checkpointedIndex;
    private final BiConsumer<Integer, Runnable> timer;

    /**
     * Requests a checkpoint of everything applied so far. After a linearizable read, that includes every write
     * acknowledged before the read.
     *
     * @param timer runs a task on the event loop after a delay in milliseconds, or drops it to end the wait
     */
    public CheckpointWait(Backups backups, LongSupplier checkpointedIndex, BiConsumer<Integer, Runnable> timer) {
        this.index = backups.requestCheckpoint();
        this.checkpointedIndex = checkpointedIndex;
        this.timer = timer;
    }

    /** Runs {@code durable} once the backup may be opened, or {@code timedOut} after {@link #SECONDS_MAX}. */
    public void then(Runnable durable, Runnable timedOut) {
        if (checkpointedIndex.getAsLong() >= index) {
            durable.run();
        } else if (System.nanoTime() - deadlineNanos > 0) {
            timedOut.run();
        } else {
            timer.accept(POLL_MILLIS, () -> then(durable, timedOut));
        }
    }
}
