package io.balsa.kv.machine;

import io.balsa.kv.State;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;

/** Iterates over the keys of a range of records. It scans in small batches, so the caller may remove each record. */
final class RecordKeys implements Iterator<byte[]> {
    private static final int BATCH_KEYS = 64;

    private final State state;
    private final byte[] end;
    private final ArrayDeque<byte[]> batch = new ArrayDeque<>();
    private byte[] from;
    private boolean isLastBatch;

    private RecordKeys(State state, byte[] from, byte[] end) {
        this.state = state;
        this.from = from;
        this.end = end;
    }

    /** Returns the keys from {@code start} up to but excluding {@code end}, in order. */
    static Iterable<byte[]> between(State state, byte[] start, byte[] end) {
        return () -> new RecordKeys(state, start, end);
    }

    @Override
    public boolean hasNext() {
        if (batch.isEmpty() && !isLastBatch) {
            state.scanHeads(from, end, false, 0, (key, none) -> batch.add(key) && batch.size() < BATCH_KEYS);
            isLastBatch = batch.size() < BATCH_KEYS;
            if (!isLastBatch) {
                from = Arrays.copyOf(batch.getLast(), batch.getLast().length + 1);
            }
        }
        return !batch.isEmpty();
    }

    @Override
    public byte[] next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return batch.remove();
    }
}
