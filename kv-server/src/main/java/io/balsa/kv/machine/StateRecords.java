package io.balsa.kv.machine;

import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Decodes the records of a backup without loading them into a state machine. */
public final class StateRecords {
    private static final byte KEYS_TABLE = Tables.keysFrom(new byte[0])[0];

    private StateRecords() {}

    /**
     * Returns the client's key for a state record's key, or null if the record belongs to another table, such as
     * leases, users or history.
     */
    public static @Nullable Key key(byte[] recordKey) {
        return recordKey[0] == KEYS_TABLE ? Tables.key(recordKey) : null;
    }

    /** Decodes the value and metadata in the state record of a client's key. */
    public static KeyValue keyValue(Key key, byte[] record) {
        return Tables.keyValue(key, record, true);
    }

    /** Returns whether a state record's key is that of a lease. */
    public static boolean isLease(byte[] recordKey) {
        return recordKey[0] == Tables.leasesFrom()[0];
    }

    /** Returns the number of keys that a restore removes with the lease in this state record. */
    public static int keysRemovedByRestore(byte[] recordKey, byte[] record) {
        return LeaseReset.removedKeys(StoredLease.read(Tables.number(recordKey, 1), record));
    }

    /** Returns the key of the state record that holds the last applied membership. */
    public static byte[] membershipKey() {
        return Tables.MEMBERSHIP.clone();
    }

    /** Decodes the state record under {@link #membershipKey}. */
    public static KvStateMachine.RecordedMembership membership(byte[] record) {
        ByteBuffer command = ByteBuffer.wrap(record, Long.BYTES, record.length - Long.BYTES);
        return new KvStateMachine.RecordedMembership(
                Tables.number(record, 0), command.slice().asReadOnlyBuffer());
    }

    /** Returns the store's revision if this is the state record that holds it, and otherwise empty. */
    public static OptionalLong revision(byte[] recordKey, byte[] record) {
        return Arrays.equals(recordKey, Tables.REVISION)
                ? OptionalLong.of(Tables.number(record, 0))
                : OptionalLong.empty();
    }
}
