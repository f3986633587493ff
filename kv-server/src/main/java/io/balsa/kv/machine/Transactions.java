package io.balsa.kv.machine;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.TxnResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Carries out transactions. The operations of a branch work on a draft, which later ones see; only when all of them have gone well
 * does the draft become the state, at one revision. Owned by the state machine's thread.
 */
final class Transactions {
    private final KeyTable keys;
    private final Revision revision;

    Transactions(KeyTable keys, Revision revision) {
        this.keys = keys;
        this.revision = revision;
    }

    Outcome commit(Command.Txn txn) {
        boolean succeeded = true;
        for (TxnCondition condition : txn.conditions()) {
            succeeded &= keys.satisfies(condition);
        }
        Draft draft = new Draft();
        for (TxnOperation operation : succeeded ? txn.then() : txn.otherwise()) {
            if (!operation.giveTo(draft)) {
                return Objects.requireNonNull(draft.refusal);
            }
        }
        Outcome overfull = keys.refusalOfAll(draft.changed);
        if (overfull != null) {
            return overfull;
        }
        keys.setAll(draft.changed);
        return new Outcome.Transacted(revision.last(), succeeded, List.copyOf(draft.results));
    }

    /** What a branch has done so far. An operation answers false when the whole is refused because of it. */
    private final class Draft implements TxnOperation.Handler<Boolean> {
        /** As they are to be; null: gone. */
        private final Map<Key, @Nullable KeyValue> changed = new TreeMap<>();

        private final List<TxnResult> results = new ArrayList<>();
        private long answerBytes;
        private @Nullable Outcome refusal;

        @Override
        public Boolean onPut(TxnOperation.Put put) {
            KeyValue before = findMetadata(put.key());
            refusal = put.lease() == 0 ? null : keys.refusalOf(put.lease(), before);
            if (refusal != null) {
                return false;
            }
            KeyValue next = KeyTable.next(put.key(), before, put.value(), revision.next(), put.lease());
            changed.put(put.key(), next);
            return results.add(new TxnResult.Written(next.version(), next.createRevision()));
        }

        @Override
        public Boolean onDelete(TxnOperation.Delete delete) {
            if (findMetadata(delete.key()) == null) {
                return results.add(new TxnResult.Deleted(0));
            }
            changed.put(delete.key(), null);
            return results.add(new TxnResult.Deleted(1));
        }

        /** The answer may be kept under an idempotency key: it is bounded here, and not where it is sent. */
        @Override
        public Boolean onGet(TxnOperation.Get get) {
            KeyValue found = find(get.key());
            answerBytes +=
                    found == null ? 0 : get.key().length() + found.value().remaining();
            if (answerBytes > Command.Txn.ANSWER_BYTES_MAX) {
                refusal = new Outcome.AnswerTooLarge(revision.last(), Command.Txn.ANSWER_BYTES_MAX);
                return false;
            }
            return results.add(new TxnResult.Found(found));
        }

        @Override
        public Boolean onIncrement(TxnOperation.Increment increment) {
            Key key = increment.key();
            KeyValue before = find(key);
            OptionalLong number = before == null ? OptionalLong.of(0) : Counter.read(before.value());
            if (number.isEmpty() || overflows(number.getAsLong(), increment.by())) {
                refusal = new Outcome.NotANumber(revision.last(), key, number.isPresent());
                return false;
            }
            long sum = number.getAsLong() + increment.by();
            long lease = before == null ? 0 : before.lease();
            KeyValue next = KeyTable.next(key, before, Counter.write(sum), revision.next(), lease);
            changed.put(key, next);
            return results.add(new TxnResult.Incremented(sum, next.version(), next.createRevision()));
        }

        private @Nullable KeyValue findMetadata(Key key) {
            return changed.containsKey(key) ? find(key) : keys.findMetadata(key);
        }

        private @Nullable KeyValue find(Key key) {
            return changed.containsKey(key) ? changed.get(key) : keys.find(key);
        }
    }

    private static boolean overflows(long number, long by) {
        long sum = number + by;
        return ((number ^ sum) & (by ^ sum)) < 0;
    }
}
