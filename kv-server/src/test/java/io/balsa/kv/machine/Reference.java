package io.balsa.kv.machine;

import io.balsa.kv.ChangeListener;
import io.balsa.kv.HistoryStatus;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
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

/** What other packages' tests need of this one: the plain model, and a machine that forgets early. */
public final class Reference {
    private final ModelStore model;

    /** A model that keeps the outcome of {@code idempotencyRecordsMax} idempotency keys. */
    public Reference(int idempotencyRecordsMax) {
        model = new ModelStore(idempotencyRecordsMax);
    }

    /**
     * What the machine must answer to a command, given all those before it.
     *
     * @param revisionEnds run behind each revision of a command that has several
     */
    public Outcome apply(ByteBuffer command, Runnable revisionEnds) {
        try {
            model.revisionEnds = revisionEnds;
            return model.apply(CommandCodec.decode(command));
        } catch (MalformedCommandException malformed) {
            return new Outcome.Invalid(model.revision(), malformed.reason());
        }
    }

    /** From here on the cluster requires this command version. */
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

    /** Those of {@code keys} that exist now. */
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

    /** The key of the record that holds a client's key. */
    public static byte[] record(String key) {
        return Tables.keyRecord(Key.of(key));
    }

    /** The key of the record that holds the state's hash. */
    public static byte[] hashRecord() {
        return Tables.STATE_HASH.clone();
    }

    /** Whether that record of a state holds the revision. */
    public static boolean isRevision(byte[] key) {
        return Arrays.equals(key, Tables.REVISION);
    }

    /** Whether that record of a state is a client's key. */
    public static boolean isOfKeys(byte[] key) {
        return key[0] == Tables.keysFrom(new byte[0])[0];
    }

    /** The real machine, in memory. */
    public static KvStateMachine machine() {
        return new KvStateMachine(new MemoryState());
    }

    /** The real machine with the same bound. */
    public static KvStateMachine machine(State state, ChangeListener changes, int idempotencyRecordsMax) {
        return new KvStateMachine(state, changes, idempotencyRecordsMax, KvStateMachine.IDEMPOTENCY_BYTES_MAX);
    }
}
