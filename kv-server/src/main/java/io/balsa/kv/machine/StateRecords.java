package io.balsa.kv.machine;

import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import java.util.Arrays;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Decodes the records of a backup without loading them into a state machine. */
public final class StateRecords {
    private static final byte KEYS_TABLE = Tables.keysFrom(new byte[0])[0];

    private StateRecords() {}

    /**
     * Identifies the record that holds the current value of a client's key.
     *
     * @param recordKey the key of a state record
     * @return the client's key, or null if the record belongs to another table, such as leases, users or history
     */
    public static @Nullable Key key(byte[] recordKey) {
        return recordKey[0] == KEYS_TABLE ? Tables.key(recordKey) : null;
    }

    /**
     * Decodes the record of a client's key.
     *
     * @param key the result of {@link #key}
     * @param record the value of the state record
     * @return the key with its value and metadata
     */
    public static KeyValue keyValue(Key key, byte[] record) {
        return Tables.keyValue(key, record, true);
    }

    /**
     * Decodes the store's revision.
     *
     * @param recordKey the key of a state record
     * @param record its value
     * @return the revision, or empty if this is another record
     */
    public static OptionalLong revision(byte[] recordKey, byte[] record) {
        return Arrays.equals(recordKey, Tables.REVISION)
                ? OptionalLong.of(Tables.number(record, 0))
                : OptionalLong.empty();
    }
}
