package io.balsa.cli.etcd;

import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A key with its value, as etcd's API reports it.
 *
 * @param lease the lease ID, which may be negative, or 0 for none
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared with equals.
public record EtcdKey(byte[] key, byte[] value, long lease, long createRevision, long modRevision) {
    /** Reads keys one at a time. */
    public interface Cursor {
        /** Returns the next key, or null after the last one. */
        @Nullable
        EtcdKey next() throws IOException;
    }

    public int bytes() {
        return key.length + value.length;
    }

    public boolean hasValueAndLeaseOf(EtcdKey other) {
        return lease == other.lease && Arrays.equals(value, other.value);
    }
}
