package io.balsa.kv.machine;

import io.balsa.kv.ChangeListener;
import io.balsa.kv.HistoryStatus;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Outcome;
import io.balsa.kv.State;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Exposes the reference model and some state machine internals to tests in other packages. */
public final class Reference {
    private final ModelStore model;

    /** Creates a model that remembers the outcomes of {@code idempotencyRecordsMax} idempotency keys. */
    public Reference(int idempotencyRecordsMax) {
        model = new ModelStore(idempotencyRecordsMax);
    }

    /**
     * Applies a command to the model, and returns the outcome that the real state machine must produce.
     *
     * @param onRevisionEnd runs after each revision of a command that creates several
     */
    public Outcome apply(long index, ByteBuffer command, Runnable onRevisionEnd) {
        try {
            model.onRevisionEnd = onRevisionEnd;
            model.sessions.index = index;
            return model.apply(CommandCodec.decode(command));
        } catch (MalformedCommandException malformed) {
            return new Outcome.Invalid(model.revision(), malformed.reason());
        }
    }

    /** Activates the rules of this command version. */
    public void require(int version) {
        model.require(version);
    }

    /** Returns the settings of history, and its extent if neither limit had ever been reached. */
    public HistoryStatus history() {
        return model.history.status();
    }

    /** Returns the time of a revision, or 0 if it has none. */
    public long timeOf(long revision) {
        return model.history.timeOf(revision);
    }

    /** Returns an outcome without the details that the model does not predict: the extent of history. */
    public static Outcome predictable(Outcome outcome) {
        return ModelHistory.predictable(outcome);
    }

    public boolean hasLease(long lease) {
        return model.hasLease(lease);
    }

    public int leases() {
        return model.leases();
    }

    /** Returns the current values of those keys that exist. */
    public Map<Key, KeyValue> present(Iterable<Key> keys) {
        Map<Key, KeyValue> present = new TreeMap<>();
        for (Key key : keys) {
            @Nullable KeyValue keyValue = model.get(key);
            if (keyValue != null) {
                present.put(key, keyValue);
            }
        }
        return present;
    }

    /** Returns the storage key of a user key. */
    public static byte[] record(String key) {
        return Tables.keyRecord(Key.of(key));
    }

    /** Returns the storage key of the state hash. */
    public static byte[] hashRecord() {
        return Tables.STATE_HASH.clone();
    }

    /** Returns whether this is the storage key of the revision counter. */
    public static boolean isRevision(byte[] key) {
        return Arrays.equals(key, Tables.REVISION);
    }

    /** Returns whether this is the storage key of a user key. */
    public static boolean isUserKey(byte[] key) {
        return key[0] == Tables.keysFrom(new byte[0])[0];
    }

    /** Creates a real state machine on an in-memory state. */
    public static KvStateMachine machine() {
        return new KvStateMachine(new MemoryState());
    }

    /** Creates a real state machine with a custom limit on idempotency records. */
    public static KvStateMachine machine(State state, ChangeListener changes, int idempotencyRecordsMax) {
        return new KvStateMachine(state, changes, limits(idempotencyRecordsMax, KvStateMachine.IDEMPOTENCY_BYTES_MAX));
    }

    static KvStateMachine withIdempotencyLimits(State state, int records, long bytes) {
        return new KvStateMachine(state, ChangeListener.NONE, limits(records, bytes));
    }

    private static StateLimits limits(int records, long bytes) {
        return new StateLimits(records, bytes, LeaseCommand.LEASES_MAX, LeaseCommand.KEYS_MAX, History.ENTRY_BYTES_MAX);
    }
}
