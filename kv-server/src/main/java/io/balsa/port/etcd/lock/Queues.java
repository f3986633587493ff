package io.balsa.port.etcd.lock;

import com.google.protobuf.ByteString;
import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.kv.RangeRead;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.TxnResult;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.StatusCode;
import io.balsa.port.etcd.support.Keys;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys and transactions that locks and elections share. The queue for a name consists of the keys
 * {@code NAME/LEASE}, ordered by their creation revisions. The first key holds the lock or the leadership.
 */
final class Queues {
    private static final ByteString SEPARATOR = ByteString.copyFromUtf8("/");

    /** Leaves space in a key for the separator and one digit of a lease. */
    private static final int NAME_BYTES_MAX = Key.BYTES_MAX - 2;

    private Queues() {}

    /**
     * Returns a copy of a lock or election name that does not retain the request's buffer. Throws {@link RpcException}
     * if the name is too long for a key.
     */
    static ByteString name(ByteString requested) {
        if (requested.size() > NAME_BYTES_MAX) {
            throw new RpcException(StatusCode.INVALID_ARGUMENT.error(
                    "balsa: a name can have at most " + NAME_BYTES_MAX + " bytes, got " + requested.size()));
        }
        return ByteString.copyFrom(requested.toByteArray());
    }

    static KeyRange range(ByteString name) {
        return KeyRange.ofPrefix(name.concat(SEPARATOR).toByteArray());
    }

    static Key key(ByteString name, long lease) {
        return Keys.key(name.concat(SEPARATOR).concat(ByteString.copyFromUtf8(Long.toString(lease, 16))));
    }

    static TxnOperation first(KeyRange queue, RangeRead.Content content) {
        return byAge(queue, content, false, RangeRead.Revisions.ALL);
    }

    static TxnOperation predecessor(KeyRange queue, long createRevision) {
        return byAge(queue, RangeRead.Content.KEYS, true, new RangeRead.Revisions(0, createRevision - 1));
    }

    private static TxnOperation byAge(
            KeyRange queue, RangeRead.Content content, boolean newest, RangeRead.Revisions created) {
        return new TxnOperation.GetRange(new RangeRead(
                queue, 0, 1, content, RangeRead.Order.CREATE_REVISION, newest, RangeRead.Revisions.ALL, created));
    }

    static Command.Txn when(Key key, TxnCondition.Target target, long expected, TxnOperation... then) {
        TxnCondition condition =
                new TxnCondition.CompareNumber(KeyRange.of(key), target, TxnCondition.Relation.EQUAL, expected);
        return new Command.Txn(List.of(condition), List.of(then), List.of());
    }

    static Command.Txn always(TxnOperation... operations) {
        return new Command.Txn(List.of(), List.of(operations), List.of());
    }

    /** Returns the key that the operation at {@code index} has read, if any. */
    static @Nullable KeyValue found(Outcome.Transacted outcome, int index) {
        List<KeyValue> items = ((TxnResult.Range) outcome.results().get(index)).items();
        return items.isEmpty() ? null : items.getFirst();
    }
}
