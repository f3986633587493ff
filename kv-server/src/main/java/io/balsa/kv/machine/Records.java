package io.balsa.kv.machine;

import io.balsa.kv.State;
import org.jspecify.annotations.Nullable;

/**
 * The only writer of the state machine's {@link State}; it keeps the state hash up to date. The one door through which
 * the state machine changes its {@link State}: what is put and removed changes {@link StateHash} by the same step, and
 * the hash is a record of the state like any other, so that it is as old as the rest on every disk and in every copy.
 * Call {@link #reload} first. Owned by the state machine's thread.
 */
final class Records {
    private final State state;
    private final RecordSummaries summaries = new RecordSummaries();
    private long hash;

    Records(State state) {
        this.state = state;
    }

    /**
     * The state's content is another one. Where a version without hashes has applied its last entry, all of it is read, once.
     */
    void reload() {
        summaries.clear();
        hash = StateHash.recorded(state).orElseGet(() -> StateHash.of(state));
    }

    long hash() {
        return hash;
    }

    byte @Nullable [] get(byte[] key) {
        return state.get(key);
    }

    /** Reads a client key's record now, so that the next entry can do without its value. */
    void summarize(byte[] key) {
        byte[] record = state.get(key);
        if (record != null) {
            summaries.add(key, record);
        }
    }

    /** Like {@link #get} for a client key's record, but possibly without the value. The result can be passed as {@code before}. */
    byte @Nullable [] getHead(byte[] key) {
        RecordSummaries.Summary summary = summaries.find(key);
        return summary == null ? state.get(key) : summary.head();
    }

    /** Returns false if a client key's value is known to have another length. */
    boolean mayHaveValueBytes(byte[] key, int length) {
        RecordSummaries.Summary summary = summaries.find(key);
        return summary == null || summary.valueBytes() == length;
    }

    /** @param before what the state holds there now, as just read from it: what is not so shows in the hash */
    void put(byte[] key, byte @Nullable [] before, byte[] value) {
        forget(key, before);
        hash += StateHash.ofRecord(key, value);
        state.put(key, value);
    }

    void put(byte[] key, byte[] value) {
        put(key, state.get(key), value);
    }

    /** @param before see {@link #put} */
    void remove(byte[] key, byte @Nullable [] before) {
        forget(key, before);
        state.remove(key);
    }

    void remove(byte[] key) {
        remove(key, state.get(key));
    }

    private void forget(byte[] key, byte @Nullable [] before) {
        RecordSummaries.Summary summary = summaries.remove(key);
        if (summary != null) {
            hash -= summary.hash();
        } else if (before != null) {
            hash -= StateHash.ofRecord(key, before);
        }
    }

    /** All changes since the last call are those of entry {@code index}. */
    void applied(long index) {
        summaries.clear();
        state.put(Tables.STATE_HASH, Tables.numbers(index, hash));
        state.applied(index);
    }
}
