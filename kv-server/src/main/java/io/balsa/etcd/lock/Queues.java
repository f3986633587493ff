package io.balsa.etcd.lock;

import com.google.protobuf.ByteString;
import io.balsa.etcd.proto.ResponseHeader;
import io.balsa.etcd.rpc.Call;
import io.balsa.etcd.rpc.Errors;
import io.balsa.etcd.support.EtcdNode;
import io.balsa.etcd.support.Failures;
import io.balsa.kv.Change;
import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.kv.RangeRead;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.TxnResult;
import io.balsa.watch.Selection;
import io.balsa.watch.Watch;
import io.balsa.watch.WatchEvent;
import io.balsa.watch.WatchLoop;
import io.balsa.watch.Watcher;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The steps that locks and elections share. The queue for a name consists of the keys {@code NAME/LEASE}, ordered by their creation
 * revisions, and the first one holds it. Owned by one event loop.
 */
final class Queues {
    final EtcdNode node;
    private final WatchLoop loop;

    Queues(EtcdNode node, WatchLoop loop) {
        this.node = node;
        this.loop = loop;
    }

    static ByteString prefix(ByteString name) {
        return name.concat(ByteString.copyFromUtf8("/"));
    }

    static KeyRange range(ByteString name) {
        return KeyRange.ofPrefix(prefix(name).toByteArray());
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

    static Command.Txn when(Key key, TxnCondition.Target target, long expected, TxnOperation then) {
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
        return items.isEmpty() ? null : items.get(0);
    }

    ResponseHeader header(Outcome outcome) {
        return node.header(outcome.revision());
    }

    void commit(Call<?> call, Command.Txn txn, Consumer<Outcome.Transacted> next) {
        node.whenReady(
                call,
                () -> node.write(
                        call,
                        txn,
                        applied -> next.accept(Failures.expect(Outcome.Transacted.class, applied.outcome()))));
    }

    /**
     * Watches on behalf of a call. The caller closes the watch.
     *
     * @param after the revision that the caller knows
     * @param onChange receives each later change, or null if some were compacted
     * @return null if the call has ended or failed
     */
    @Nullable
    Watch watch(Call<?> call, Selection selection, long after, Consumer<@Nullable Change> onChange) {
        Watch watch = !call.isOpen()
                ? null
                : loop.watch(selection, after + 1, false, new Watcher() {
                    @Override
                    public boolean isReady() {
                        return call.isWritable();
                    }

                    @Override
                    public void changed(WatchEvent event, boolean more) {
                        onChange.accept(event.change());
                    }

                    @Override
                    public void lost(long oldest) {
                        onChange.accept(null);
                    }

                    @Override
                    public void denied() {
                        call.fail(EtcdNode.denial(call, node.access().userOf(node.caller(call)) != null));
                    }

                    @Override
                    public void upTo(long revision) {}

                    @Override
                    public void leaderless() {}
                });
        if (watch == null) {
            call.fail(Errors.TOO_MANY_REQUESTS);
        } else {
            call.onWritable(watch::proceed);
            watch.start(-1);
        }
        return watch;
    }
}
