package io.balsa.port.admission;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Accounts for the memory of one server's responses, in three stages. Thread-safe.
 *
 * <ol>
 *   <li>Collected: results that wait for the other operations of their batch, on the heap.
 *   <li>Queued: results that wait for an event loop to encode them, on the heap. Too many pause the node.
 *   <li>Unsent: responses that wait for their clients to read them, off the heap.
 * </ol>
 */
public final class ResponseMemory {
    /**
     * The size from which a response body counts as large. Smaller bodies are never rejected, and count against the
     * memory budget only if their client reads too slowly.
     */
    public static final int LARGE_BYTES = 32 << 10;

    /** Smaller results are not counted, because the limit on requests in flight bounds their memory. */
    private static final int UNCOUNTED_RESULT_BYTES = 512;

    private final long unsentBytesMax;
    private final RefusalLog refusals;
    private final AtomicLong collected = new AtomicLong();
    private final AtomicLong queued = new AtomicLong();
    private final AtomicLong unsent = new AtomicLong();

    ResponseMemory(long unsentBytesMax, RefusalLog refusals) {
        this.refusals = refusals;
        this.unsentBytesMax = unsentBytesMax;
    }

    /**
     * Reserves memory for the result of one batch operation, which is held until the whole batch has finished. Returns
     * false if it does not fit.
     */
    public boolean tryCollect(int bytes) {
        // Large results have a lower limit, which reserves memory for small ones.
        return tryAdd(collected, bytes, bytes < LARGE_BYTES ? unsentBytesMax / 3 : collectedBytesMax());
    }

    /** Returns the limit that {@link #tryCollect} applies to large results. */
    public long collectedBytesMax() {
        return unsentBytesMax / 4;
    }

    public void releaseCollected(long bytes) {
        collected.addAndGet(-bytes);
    }

    /** Counts a result's bytes as queued for encoding. The returned task releases them and then runs {@code encode}. */
    public Runnable queued(Runnable encode, long bytes) {
        if (bytes < UNCOUNTED_RESULT_BYTES) {
            return encode;
        }
        queued.addAndGet(bytes);
        return () -> {
            queued.addAndGet(-bytes);
            encode.run();
        };
    }

    public long queuedBytes() {
        return queued.get();
    }

    /**
     * Reserves memory for an unsent response, or returns false if it does not fit into the budget.
     *
     * @param mayRetry whether the client can safely retry the request; such responses may use only 3/4 of the budget
     */
    public boolean tryAddUnsent(int bytes, boolean mayRetry) {
        return tryAdd(unsent, bytes, mayRetry ? unsentBytesMax / 4 * 3 : unsentBytesMax);
    }

    /** Counts responses that already exist, even beyond the budget; a negative amount releases them. */
    public void addUnsent(long bytes) {
        unsent.addAndGet(bytes);
    }

    public boolean isExhausted() {
        return unsent.get() > unsentBytesMax;
    }

    /** Returns whether memory is low enough to delay large responses that can wait, such as watch events. */
    public boolean isShort() {
        return unsent.get() > unsentBytesMax / 4 * 3;
    }

    void releaseUnsent(int bytes) {
        unsent.addAndGet(-bytes);
    }

    public long unsentBytesMax() {
        return unsentBytesMax;
    }

    /** Returns the heap occupied by results that are not encoded yet. */
    long resultBytes() {
        return collected.get() + queued.get();
    }

    long unsentBytes() {
        return unsent.get();
    }

    /** Returns whether memory is low enough to disconnect clients early that have stopped reading. */
    public boolean isScarce() {
        return unsent.get() > unsentBytesMax / 2;
    }

    private boolean tryAdd(AtomicLong used, int bytes, long max) {
        if (used.addAndGet(bytes) <= max) {
            return true;
        }
        used.addAndGet(-bytes);
        refusals.warn(
                "delayed or refused a response because the memory for responses is exhausted", RefusalLog.RAISE_HEAP);
        return false;
    }
}
