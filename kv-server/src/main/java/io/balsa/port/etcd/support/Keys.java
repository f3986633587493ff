package io.balsa.port.etcd.support;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.balsa.etcd.proto.KeyValue;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.TxnOperation;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.StatusCode;
import java.util.Arrays;

/** Converts keys and ranges between etcd's messages and the state machine. */
public final class Keys {
    /** etcd's default limit for a write. */
    public static final int REQUEST_BYTES_MAX = 3 << 19;

    private Keys() {}

    /** Returns a key to write. Throws {@link RpcException} if it is empty or too long. */
    public static Key key(ByteString key) {
        if (key.isEmpty()) {
            throw new RpcException(Errors.EMPTY_KEY);
        }
        if (key.size() > Key.BYTES_MAX) {
            throw new RpcException(StatusCode.INVALID_ARGUMENT.error(
                    "balsa: a key can have at most " + Key.BYTES_MAX + " bytes, got " + key.size()));
        }
        return Key.wrap(key.toByteArray());
    }

    /**
     * Converts etcd's {@code key} and {@code range_end} to a range. An empty {@code end} selects only {@code key}, and
     * a single zero byte selects all keys from {@code key} on. Overlong bounds are truncated.
     */
    public static KeyRange range(ByteString key, ByteString end) {
        if (key.isEmpty()) {
            throw new RpcException(Errors.EMPTY_KEY);
        }
        byte[] start = bound(key);
        if (end.isEmpty()) {
            return new KeyRange(start, Arrays.copyOf(start, start.length + 1));
        }
        return new KeyRange(start, end.size() == 1 && end.byteAt(0) == 0 ? null : bound(end));
    }

    private static byte[] bound(ByteString bound) {
        return bound.substring(0, Math.min(bound.size(), KeyRange.BOUND_BYTES_MAX))
                .toByteArray();
    }

    /** Returns the operation that puts a value. Throws {@link RpcException} if the value is too large. */
    public static TxnOperation update(Key key, ByteString value, long lease) {
        if (key.length() + value.size() > REQUEST_BYTES_MAX) {
            throw new RpcException(Errors.REQUEST_TOO_LARGE);
        }
        return new TxnOperation.Update(key, value.asReadOnlyByteBuffer().slice(), lease, false);
    }

    public static ByteString bytes(Key key) {
        return UnsafeByteOperations.unsafeWrap(key.sharedBytes());
    }

    /** Returns the message for a stored key. It shares the key's bytes. */
    public static KeyValue message(io.balsa.kv.KeyValue item) {
        return KeyValue.newBuilder()
                .setKey(bytes(item.key()))
                .setValue(UnsafeByteOperations.unsafeWrap(item.value()))
                .setCreateRevision(item.createRevision())
                .setModRevision(item.modRevision())
                .setVersion(item.version())
                .setLease(item.lease())
                .build();
    }
}
