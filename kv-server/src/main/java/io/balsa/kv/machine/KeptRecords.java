package io.balsa.kv.machine;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the records that were read for one log entry, up to a total size. A transaction can then compare, return and
 * replace a key with one read and one checksum. Owned by the state machine's thread.
 */
final class KeptRecords {
    private static final long BYTES_MAX = 4 << 20;
    private static final int OVERHEAD_BYTES = 80;

    private final Map<byte[], byte[]> byKey = new TreeMap<>(Arrays::compareUnsigned);
    private long bytes;

    boolean isFull() {
        return bytes >= BYTES_MAX;
    }

    void addUnlessFull(byte[] key, byte[] record) {
        if (!isFull() && byKey.put(key, record) == null) {
            bytes += OVERHEAD_BYTES + key.length + record.length;
        }
    }

    byte @Nullable [] find(byte[] key) {
        return byKey.isEmpty() ? null : byKey.get(key);
    }

    void remove(byte[] key) {
        if (!byKey.isEmpty()) {
            byKey.remove(key);
        }
    }

    void clear() {
        byKey.clear();
        bytes = 0;
    }
}
