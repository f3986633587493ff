package io.balsa.kv.machine;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.kv.State;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads ranges for one transaction, from the state before it. A transaction cannot be paused, so limits on keys and
 * bytes bound its work. The limits count only quantities that are the same on all servers. Owned by the state machine's
 * thread.
 */
final class TxnRanges {
    /** Aborts a transaction without changing anything, and carries its outcome. */
    static final class RejectedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        final transient Outcome outcome;

        RejectedException(Outcome outcome) {
            super(null, null, false, false);
            this.outcome = outcome;
        }
    }

    private final MeteredState state;
    private final KeyTable keys;
    private final History history;
    private final long revision;
    private int keysExamined;
    private long keyBytes;
    private long bytesRead;

    TxnRanges(MeteredState state, KeyTable keys, History history, long revision) {
        this.state = state;
        this.keys = keys;
        this.history = history;
        this.revision = revision;
    }

    /**
     * Returns the keys of a range in order, without their values.
     *
     * @param valuesNeeded for how many of the first keys the transaction is likely to need the whole record. This
     *     affects only how the records are read
     */
    List<KeyValue> current(KeyRange range, long valuesNeeded) {
        Key single = range.singleKey();
        if (single != null) {
            KeyValue found = keys.findMetadata(single);
            return found == null ? List.of() : List.of(found);
        }
        List<KeyValue> found = new ArrayList<>();
        byte[] from = Tables.keysFrom(range.start());
        byte[] to = Tables.keysTo(range.end());
        Queries.scan(
                state,
                valuesNeeded == 0 ? from : addWhileKept(found, from, to, valuesNeeded),
                to,
                false,
                Tables.KEY_METADATA_BYTES,
                (record, head) -> add(found, record, Tables.keyValue(Tables.key(record), head, false)));
        examined(found.size());
        return found;
    }

    /** Returns the first keys of a range, and stops once there are more than {@code enough}. */
    List<Key> first(KeyRange range, long enough) {
        List<Key> found = new ArrayList<>();
        Queries.scan(state, Tables.keysFrom(range.start()), Tables.keysTo(range.end()), false, 0, (record, _) -> {
            found.add(Tables.key(record));
            listed(record, found.size());
            return found.size() <= enough && keysExamined + found.size() <= Command.Txn.RANGE_KEYS_MAX;
        });
        examined(found.size());
        return found;
    }

    /** Returns whether an existing key has this value. */
    boolean hasValue(Key key, ByteBuffer value) {
        ByteBuffer stored = Objects.requireNonNull(keys.find(key)).value();
        read(stored.remaining());
        return stored.equals(value);
    }

    /** Adds the first keys of a range by reading and keeping their whole records. Returns where the rest begins. */
    private byte[] addWhileKept(List<KeyValue> found, byte[] from, byte[] to, long keysMax) {
        byte[][] rest = {to};
        Queries.scan(state, from, to, false, 0, (record, none) -> {
            if (found.size() >= keysMax || !keys.keepsReadKeys()) {
                rest[0] = record;
                return false;
            }
            return add(found, record, Objects.requireNonNull(keys.findMetadata(Tables.key(record))));
        });
        return rest[0];
    }

    /** Adds a key of a range, and returns whether the limit on keys allows another. */
    private boolean add(List<KeyValue> found, byte[] record, KeyValue metadata) {
        found.add(metadata);
        listed(record, found.size());
        return keysExamined + found.size() <= Command.Txn.RANGE_KEYS_MAX;
    }

    /** Reads the value of a key that {@link #current} returned. */
    KeyValue withValue(KeyValue metadata) {
        KeyValue whole = Objects.requireNonNull(keys.find(metadata.key()));
        read(whole.value().remaining());
        return whole;
    }

    /** Returns the error outcome if {@link #past} cannot read at this revision, or null if it can. */
    @Nullable
    Outcome unavailable(long at) {
        if (at > revision) {
            return new Outcome.FutureRevision(revision);
        }
        return history.isEnabled() && at >= history.oldestRevision()
                ? null
                : new Outcome.Compacted(revision, history.isEnabled() ? history.oldestRevision() : revision);
    }

    /** Returns the keys that a range had at a retained revision, in order. */
    List<KeyValue> past(KeyRange range, long at, boolean withValues) {
        PastReader reader = PastReader.ofCommand(state, history.blocks, at);
        PastRange scan = PastRange.of(
                state, reader, Tables.keysFrom(range.start()), Tables.keysTo(range.end()), false, withValues);
        PastReader.Need need = withValues ? PastReader.Need.VALUE : PastReader.Need.METADATA;
        List<KeyValue> found = new ArrayList<>();
        State.Visitor collector = (record, version) -> {
            listed(record, 1);
            read(withValues ? Tables.valueBytes(version) : 0);
            return found.add(Tables.keyValue(Tables.key(record), version, withValues));
        };
        try {
            // Each call of proceed examines one key or version, and counts toward the transaction's limit. The limit
            // must give the same result on every server, so it cannot use MeteredState's work count, which differs
            // between servers.
            for (long counted = 0;
                    !scan.proceed(record -> need, collector, Long.MIN_VALUE);
                    counted = reader.blockBytes()) {
                examined(1);
                read(reader.blockBytes() - counted);
            }
        } catch (UnrecordedValueException unrecorded) {
            throw new RejectedException(new Outcome.Compacted(revision, unrecorded.replacedAt));
        } catch (PastReader.BrokenChainException diverged) {
            throw new RejectedException(new Outcome.Compacted(revision, revision));
        }
        return found;
    }

    /** Limits the total length of the listed keys, which only long keys can exceed. */
    private void listed(byte[] record, int uncountedKeys) {
        keyBytes += record.length - 1;
        if (keyBytes > Command.DeleteRange.LARGE_KEY_BYTES_MAX) {
            throw new RejectedException(new Outcome.RangeTooLarge(revision, keysExamined + uncountedKeys - 1));
        }
    }

    private void examined(int count) {
        keysExamined += count;
        if (keysExamined > Command.Txn.RANGE_KEYS_MAX) {
            throw new RejectedException(new Outcome.RangeTooLarge(revision, Command.Txn.RANGE_KEYS_MAX));
        }
    }

    private void read(long bytes) {
        bytesRead += bytes;
        if (bytesRead > Command.Txn.READ_BYTES_MAX) {
            throw new RejectedException(new Outcome.AnswerTooLarge(revision, Command.Txn.READ_BYTES_MAX));
        }
    }
}
