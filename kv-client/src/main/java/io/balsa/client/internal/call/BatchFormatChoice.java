package io.balsa.client.internal.call;

import io.balsa.client.internal.protocol.BatchEntry;
import io.balsa.client.internal.protocol.BatchFormat;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Chooses the format of one lane's batches. Writes are binary unless the lane's server has recently rejected that
 * format. Reads and renewals have no values to escape, so they are always JSON. Thread-safe.
 */
final class BatchFormatChoice {
    /** After this time, the binary format is tried again, because the server may have been upgraded. */
    static final Duration FALLBACK_TIME = Duration.ofMinutes(1);

    private final BatchEntry.Queue queue;
    private final LongSupplier nanoTime;
    private volatile long binaryFromNanos;

    BatchFormatChoice(BatchEntry.Queue queue, LongSupplier nanoTime) {
        this.queue = queue;
        this.nanoTime = nanoTime;
        this.binaryFromNanos = nanoTime.getAsLong();
    }

    BatchFormat next() {
        return queue == BatchEntry.Queue.WRITES && nanoTime.getAsLong() - binaryFromNanos >= 0
                ? BatchFormat.BINARY
                : BatchFormat.JSON;
    }

    /**
     * Switches to JSON if this status rejects the binary format. An older server responds with 400, and a proxy that
     * filters content types with 403 or 415. In each case, no operation has been executed.
     *
     * @return whether the batch should be sent again
     */
    boolean fallBack(BatchFormat sent, int status) {
        if (sent != BatchFormat.BINARY || (status != 400 && status != 403 && status != 415)) {
            return false;
        }
        binaryFromNanos = nanoTime.getAsLong() + FALLBACK_TIME.toNanos();
        return true;
    }
}
