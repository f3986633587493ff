package io.balsa.port.etcd.lock;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.kv.RangeRead;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.port.watch.Selection;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A key in the queue of a lock or election, as one call wrote it. All calls with the same name and lease share the key.
 *
 * @param own the key after that write, without its value
 * @param isFirst whether the key was first in the queue at that write; it then stays first until it is deleted
 */
record QueueEntry(KeyRange queue, KeyValue own, boolean isFirst) {
    /**
     * The state of the key when it has reached the head of the queue.
     *
     * @param isRewritten whether another call has written the key since this one did
     * @param revision the revision at which this state was read
     */
    record Turn(boolean isRewritten, long revision) {}

    /**
     * Returns the transaction that joins the queue. It runs {@code put}, then reads {@code key} and the queue's first
     * key, from which {@link #of} builds the entry.
     */
    static Command.Txn join(KeyRange queue, Key key, TxnOperation put) {
        return Queues.always(put, read(key), Queues.first(queue, RangeRead.Content.KEYS));
    }

    static QueueEntry of(KeyRange queue, Outcome.Transacted joined) {
        KeyValue own = Objects.requireNonNull(Queues.found(joined, 1));
        KeyValue first = Objects.requireNonNull(Queues.found(joined, 2));
        return new QueueEntry(queue, own, first.createRevision() == own.createRevision());
    }

    private static TxnOperation read(Key key) {
        return new TxnOperation.GetRange(new RangeRead(KeyRange.of(key), 1, RangeRead.Content.KEYS));
    }

    boolean createdKey() {
        return own.version() == 1;
    }

    /** Returns the transaction that gives the key a new modification revision. It fails if the key has been deleted. */
    Command.Txn rewrite() {
        return ifPresent(new TxnOperation.Update(own.key(), null, null, false));
    }

    Command.Txn deleteUnlessRewritten() {
        return Queues.when(
                own.key(), TxnCondition.Target.MOD_REVISION, own.modRevision(), new TxnOperation.Delete(own.key()));
    }

    private Command.Txn ifPresent(TxnOperation... operations) {
        return Queues.when(own.key(), TxnCondition.Target.CREATE_REVISION, own.createRevision(), operations);
    }

    /**
     * Waits until the key is first in the queue.
     *
     * @param untilRewritten whether the wait also ends when another call writes the key
     * @param next receives null if the wait ended because the key was deleted or rewritten
     */
    void awaitTurn(Steps steps, boolean untilRewritten, Consumer<@Nullable Turn> next) {
        steps.commit(ifPresent(read(own.key()), Queues.predecessor(queue, own.createRevision())), checked -> {
            KeyValue now = checked.succeeded() ? Queues.found(checked, 0) : null;
            boolean isRewritten = now != null && now.modRevision() != own.modRevision();
            if (now == null || (isRewritten && untilRewritten)) {
                next.accept(null);
                return;
            }
            KeyValue predecessor = Queues.found(checked, 1);
            if (predecessor == null) {
                next.accept(new Turn(isRewritten, checked.revision()));
                return;
            }
            List<byte[]> keys =
                    List.of(predecessor.key().sharedBytes(), own.key().sharedBytes());
            steps.watch(caller -> new Selection(keys, List.of(), List.of(), caller), checked.revision(), change -> {
                if (change == null
                        || change.current() == null
                        || (untilRewritten && own.key().equals(change.key()))) {
                    awaitTurn(steps, untilRewritten, next);
                }
            });
        });
    }
}
