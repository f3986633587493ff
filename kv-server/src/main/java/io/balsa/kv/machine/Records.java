package io.balsa.kv.machine;

import io.balsa.kv.State;
import org.jspecify.annotations.Nullable;

/**
 * The only writer of the state machine's {@link State}. Every put and remove updates the {@link StateHash}. The hash is
 * stored in the state itself, so every checkpoint and snapshot includes the matching value. Call {@link #reload} first.
 * Owned by the state machine's thread.
 */
final class Records {
    private final State state;
    private final RecordSummaries summaries = new RecordSummaries();
    private final KeptRecords kept = new KeptRecords();
    private long hash;

    Records(State state) {
        this.state = state;
    }

    /** Loads the stored hash. Recomputes it from all records if a release without hashes applied the last entry. */
    void reload() {
        summaries.clear();
        kept.clear();
        hash = StateHash.recorded(state).orElseGet(() -> StateHash.of(state));
    }

    long hash() {
        return hash;
    }

    byte @Nullable [] get(byte[] key) {
        byte[] record = kept.find(key);
        return record != null ? record : state.get(key);
    }

    /** Like {@link #get}, for a record that the current log entry is likely to need again. */
    byte @Nullable [] getAndKeep(byte[] key) {
        byte[] record = get(key);
        if (record != null) {
            kept.addUnlessFull(key, record);
        }
        return record;
    }

    boolean canKeepMore() {
        return !kept.isFull();
    }

    /** Reads a client key's record and caches its summary, so that the next entry need not read the value. */
    void summarize(byte[] key) {
        byte[] record = getAndKeep(key);
        if (record != null) {
            summaries.add(key, record);
        }
    }

    /** Like {@link #get} for a client key, but may omit the value. The result can be passed to put and remove. */
    byte @Nullable [] getHead(byte[] key) {
        RecordSummaries.Summary summary = summaries.find(key);
        return summary == null ? getAndKeep(key) : summary.head();
    }

    /**
     * Returns false if the key's cached summary shows that its value is not {@code length} bytes long. Returns true if
     * the length matches, or if no summary is cached.
     */
    boolean mayHaveValueBytes(byte[] key, int length) {
        RecordSummaries.Summary summary = summaries.find(key);
        return summary == null || summary.valueBytes() == length;
    }

    /**
     * Stores a record and updates the hash.
     *
     * @param before the current record, as just read from the state; null if absent. A wrong value corrupts the hash
     */
    void put(byte[] key, byte @Nullable [] before, byte[] value) {
        forget(key, before);
        hash += StateHash.ofRecord(key, value);
        state.put(key, value);
    }

    void put(byte[] key, byte[] value) {
        put(key, state.get(key), value);
    }

    /** Removes a record and updates the hash; {@code before} is the current record, as just read from the state. */
    void remove(byte[] key, byte @Nullable [] before) {
        forget(key, before);
        state.remove(key);
    }

    void remove(byte[] key) {
        remove(key, state.get(key));
    }

    private void forget(byte[] key, byte @Nullable [] before) {
        kept.remove(key);
        RecordSummaries.Summary summary = summaries.remove(key);
        if (summary != null) {
            hash -= summary.hash();
        } else if (before != null) {
            hash -= StateHash.ofRecord(key, before);
        }
    }

    /** Completes log entry {@code index}: stores the hash and marks the entry as applied. */
    void applied(long index) {
        summaries.clear();
        kept.clear();
        state.put(Tables.STATE_HASH, Tables.numbers(index, hash));
        state.applied(index);
    }
}
