package io.balsa.kv.machine;

import io.balsa.kv.State;
import org.jspecify.annotations.Nullable;

/**
 * Counts the cost ("work") of accessing a {@link State}: the bytes read and written, plus a fixed amount per record.
 */
final class MeteredState implements State {
    /** Finding a record takes about as long as copying this many bytes. */
    private static final int RECORD_WORK = 512;

    private final State state;
    private long work;

    MeteredState(State state) {
        this.state = state;
    }

    long work() {
        return work;
    }

    /** Adds the cost of processing data in memory, which the state's own methods do not count. */
    void addWork(long more) {
        work += more;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        byte[] value = state.get(key);
        work += RECORD_WORK + excess(key) + (value == null ? 0 : value.length);
        return value;
    }

    @Override
    public void put(byte[] key, byte[] value) {
        work += RECORD_WORK + excess(key) + value.length;
        state.put(key, value);
    }

    @Override
    public void remove(byte[] key) {
        work += RECORD_WORK + excess(key);
        state.remove(key);
    }

    /** Returns the cost of hashing and comparing a long key, beyond what {@link #RECORD_WORK} covers. */
    private static int excess(byte[] key) {
        return Math.max(0, key.length - RECORD_WORK);
    }

    @Override
    public void scan(byte[] start, byte @Nullable [] end, boolean reverse, Visitor visitor) {
        state.scan(start, end, reverse, metered(visitor));
    }

    @Override
    public void scanHeads(byte[] start, byte @Nullable [] end, boolean reverse, int headBytes, Visitor visitor) {
        state.scanHeads(start, end, reverse, headBytes, metered(visitor));
    }

    private Visitor metered(Visitor visitor) {
        work += RECORD_WORK;
        return (key, value) -> {
            work += RECORD_WORK + key.length + value.length;
            return visitor.visit(key, value);
        };
    }

    @Override
    public long skippedRecords() {
        return state.skippedRecords();
    }

    @Override
    public void applied(long index) {
        state.applied(index);
    }

    @Override
    public long lastApplied() {
        return state.lastApplied();
    }

    @Override
    public long durableIndex() {
        return state.durableIndex();
    }
}
