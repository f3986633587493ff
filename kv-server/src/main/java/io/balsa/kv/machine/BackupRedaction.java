package io.balsa.kv.machine;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Removes the values that have been deleted or overwritten from one backup. They occur in history, which a restore clears
 * anyway, and in the stored outcomes of writes. Write sessions and idempotency keys remain, so a retry in the restored cluster
 * is still not applied twice. Not thread-safe.
 */
public final class BackupRedaction {
    private byte @Nullable [] hashRecord;
    private long hashChange;

    /** Returns whether the record whose key is the start of {@code key} must be passed to {@link #redact}. */
    public static boolean concerns(byte[] key, int keyBytes) {
        return Tables.isSession(key)
                || Tables.isIdempotencyRecord(key)
                || Tables.isHistoryBlock(key)
                || Tables.isHistorySlot(key)
                || (keyBytes == Tables.STATE_HASH.length
                        && Arrays.equals(key, 0, keyBytes, Tables.STATE_HASH, 0, Tables.STATE_HASH.length));
    }

    /** Returns the value to back up for a live record. It is never longer than the original. */
    public byte[] redact(byte[] key, byte[] record) {
        if (Arrays.equals(key, Tables.STATE_HASH)) {
            hashRecord = record;
            return record;
        }
        byte[] redacted = withoutValues(key, record);
        hashChange += StateHash.ofRecord(key, redacted) - StateHash.ofRecord(key, record);
        return redacted;
    }

    private static byte[] withoutValues(byte[] key, byte[] record) {
        if (Tables.isSession(key)) {
            return SessionTable.withoutOutcome(record);
        }
        if (Tables.isIdempotencyRecord(key)) {
            return IdempotencyTable.withoutValues(record);
        }
        // A slot keeps the number of its block, which loading the state reads.
        return Arrays.copyOf(record, Tables.isHistorySlot(key) ? Long.BYTES : 0);
    }

    /** Returns the key of the record that stores the {@link StateHash}. */
    public static byte[] hashKey() {
        return Tables.STATE_HASH.clone();
    }

    /** Returns the value of that record after all redactions, or null if it is unchanged. */
    public byte @Nullable [] correctedHashRecord() {
        return hashRecord == null || hashChange == 0
                ? null
                : Tables.numbers(Tables.number(hashRecord, 0), Tables.number(hashRecord, Long.BYTES) + hashChange);
    }
}
