package io.balsa.kv.machine;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.kv.RangeRead;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.TxnResult;
import io.balsa.kv.machine.TxnRanges.RejectedException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Executes transactions. Operations write to an in-memory draft, which later operations see. Only if all of them
 * succeed is the draft written to the state, at one revision. Conditions, including nested ones, see the state before
 * the transaction. Owned by the state machine's thread.
 */
final class Transactions {
    /** The overhead that each returned key adds to the result size, besides its key and value bytes. */
    private static final int ITEM_BYTES = 40;

    private final MeteredState state;
    private final KeyTable keys;
    private final LeaseTable leases;
    private final LockTable locks;
    private final History history;
    private final Revision revision;

    Transactions(
            MeteredState state, KeyTable keys, LeaseTable leases, LockTable locks, History history, Revision revision) {
        this.state = state;
        this.keys = keys;
        this.leases = leases;
        this.locks = locks;
        this.history = history;
        this.revision = revision;
    }

    /** Executes a transaction. {@code owner} owns a lease that it creates, and {@code revoke} ends one that it releases. */
    Outcome commit(Command.Txn txn, @Nullable String owner, LongConsumer revoke) {
        if (txn.mayCreateLease()) {
            leases.skipIdsInUse(revision);
        }
        Draft draft = new Draft();
        TxnResult.Nested result;
        try {
            result = draft.run(txn);
            draft.checkRelease();
        } catch (RejectedException rejected) {
            return rejected.outcome;
        }
        Outcome rejection = draft.unreadable != null ? draft.unreadable : keys.checkLeaseKeyLimits(draft.changed);
        if (rejection != null) {
            return rejection;
        }
        StoredLease newLease = draft.newLease;
        if (newLease != null) {
            leases.add(newLease.withOwner(owner));
        }
        // The keys are written in the order in which watches will see them: in operation order, or sorted by key for
        // a transaction without ranges.
        keys.setAll(
                draft.changed,
                txn.usesRanges() ? draft.order : draft.changed.keySet(),
                newLease == null ? null : newLease.ownKey());
        if (draft.released != null) {
            revoke.accept(draft.released.id());
        }
        return new Outcome.Transacted(revision.last(), result.succeeded(), result.results());
    }

    /** The uncommitted changes of a transaction. An operation throws {@link RejectedException} to abort them all. */
    private final class Draft {
        /** The new state of each changed key; null for a deleted key. */
        private final Map<Key, @Nullable KeyValue> changed = new TreeMap<>();

        /** The changed keys, in the order of the operations. */
        private final List<Key> order = new ArrayList<>();

        private final List<KeyValue> created = new ArrayList<>();
        private final TxnRanges ranges = new TxnRanges(state, keys, history, revision.last());
        private final List<Key> appended = new ArrayList<>();
        private @Nullable StoredLease newLease;
        private @Nullable StoredLease released;
        private long resultBytes;

        /**
         * The error from reading an unavailable past revision. It is held back because, as in etcd, the error of a
         * later put in the transaction takes precedence.
         */
        private @Nullable Outcome unreadable;

        TxnResult.Nested run(Command.Txn txn) {
            boolean succeeded = true;
            for (TxnCondition condition : txn.conditions()) {
                succeeded &= holds(condition);
            }
            List<TxnResult> results = new ArrayList<>();
            for (TxnOperation operation : succeeded ? txn.then() : txn.otherwise()) {
                results.add(execute(operation));
            }
            return new TxnResult.Nested(succeeded, List.copyOf(results));
        }

        private boolean holds(TxnCondition condition) {
            return switch (condition) {
                case TxnCondition.SingleKey singleKey -> keys.satisfies(singleKey);
                case TxnCondition.OnEachKey each -> holdsForEachKey(each);
                case TxnCondition.OnLock lock -> locks.satisfies(lock);
                case TxnCondition.CompareCount count -> holdsForCount(count);
            };
        }

        private boolean holdsForCount(TxnCondition.CompareCount condition) {
            List<Key> found = ranges.first(condition.range(), condition.operand());
            ByteBuffer value = condition.value();
            return condition.holds(found.size())
                    && (value == null || found.stream().allMatch(key -> ranges.hasValue(key, value)));
        }

        private boolean holdsForEachKey(TxnCondition.OnEachKey condition) {
            boolean needsValues = condition instanceof TxnCondition.CompareValue;
            List<KeyValue> found = ranges.current(condition.range(), needsValues ? Long.MAX_VALUE : 0);
            for (KeyValue item : found) {
                if (!condition.holds(needsValues ? ranges.withValue(item) : item)) {
                    return false;
                }
            }
            return !found.isEmpty() || condition.holds(null);
        }

        private TxnResult execute(TxnOperation operation) {
            return switch (operation) {
                case TxnOperation.Put put -> put(put);
                case TxnOperation.Delete delete -> delete(delete);
                case TxnOperation.Get get -> get(get);
                case TxnOperation.Increment increment -> increment(increment);
                case TxnOperation.Update update -> update(update);
                case TxnOperation.Append append -> append(append);
                case TxnOperation.Unlock unlock -> unlock(unlock);
                case TxnOperation.GetRange get -> getRange(get);
                case TxnOperation.DeleteRange delete -> deleteRange(delete);
                case TxnOperation.Nested(Command.Txn txn) -> run(txn);
            };
        }

        private TxnResult put(TxnOperation.Put put) {
            KeyValue before = findMetadata(put.key());
            rejectIf(put.lease() == 0 ? null : keys.checkLease(put.lease(), put.key(), before));
            KeyValue next = write(put.key(), before, put.value(), put.lease());
            return new TxnResult.Written(next.version(), next.createRevision());
        }

        private TxnResult update(TxnOperation.Update update) {
            Key key = update.key();
            ByteBuffer value = update.value();
            Long lease = update.lease();
            KeyValue before = findMetadata(key);
            if (before == null && (value == null || lease == null)) {
                throw new RejectedException(new Outcome.PreconditionFailed(revision.last(), 0));
            }
            rejectIf(lease == null || lease == 0 ? null : keys.checkEtcdLease(lease, key, before));
            if (before != null && (value == null || update.returnPrevious())) {
                before = ranges.withValue(before);
            }
            write(
                    key,
                    before,
                    value != null ? value : Objects.requireNonNull(before).value(),
                    lease != null ? lease : Objects.requireNonNull(before).lease());
            return new TxnResult.Updated(update.returnPrevious() && before != null ? countInResult(before) : null);
        }

        private TxnResult append(TxnOperation.Append append) {
            long next = revision.next();
            Key key = append.append().keyAt(next);
            long ttlMillis = append.ttlMillis();
            if (changed.containsKey(key) || keys.findMetadata(key) != null || (ttlMillis != 0 && newLease != null)) {
                throw new RejectedException(new Outcome.PreconditionFailed(revision.last(), 0));
            }
            rejectIf(append.lease() == 0 ? null : keys.checkLease(append.lease(), key, null));
            if (ttlMillis != 0) {
                rejectIf(
                        leases.isFull()
                                ? new Outcome.LeasesFull(
                                        revision.last(), leases.limits().leases(), false)
                                : null);
                newLease = append.isGranted()
                        ? StoredLease.plain(next, leases.deadline(ttlMillis), ttlMillis)
                        : StoredLease.forKey(key, next, leases.deadline(ttlMillis), ttlMillis);
            }
            write(key, null, append.append().value(), ttlMillis == 0 ? append.lease() : next);
            appended.add(key);
            return new TxnResult.Written(1, next);
        }

        private TxnResult unlock(TxnOperation.Unlock unlock) {
            StoredLease lease = leases.find(unlock.fence());
            StoredLease.QueueEntry entry = lease == null ? null : lease.queueEntry();
            if (entry == null || !entry.name().equals(unlock.name())) {
                throw new RejectedException(new Outcome.FenceLost(revision.last(), locks.holder(unlock.name())));
            }
            if (released != null) {
                throw new RejectedException(new Outcome.PreconditionFailed(revision.last(), 0));
            }
            released = lease;
            return new TxnResult.Deleted(0);
        }

        /** The keys of a released lease would be deleted, and a revision cannot change a key twice. */
        void checkRelease() {
            StoredLease lease = released;
            if (lease != null
                    && (lease.totalKeys() > 0
                            || changed.values().stream().anyMatch(key -> key != null && key.lease() == lease.id()))) {
                throw new RejectedException(new Outcome.PreconditionFailed(revision.last(), 0));
            }
        }

        private TxnResult delete(TxnOperation.Delete delete) {
            if (findMetadata(delete.key()) == null) {
                return new TxnResult.Deleted(0);
            }
            change(delete.key(), null);
            return new TxnResult.Deleted(1);
        }

        private TxnResult deleteRange(TxnOperation.DeleteRange delete) {
            List<KeyValue> found = list(delete.range(), Long.MAX_VALUE);
            List<KeyValue> previous = new ArrayList<>();
            for (KeyValue item : found) {
                if (delete.returnPrevious()) {
                    previous.add(countInResult(withValue(item)));
                }
                change(item.key(), null);
            }
            return new TxnResult.Range(found.size(), false, List.copyOf(previous));
        }

        private TxnResult get(TxnOperation.Get get) {
            KeyValue found = find(get.key());
            addResultBytes(
                    found == null ? 0 : get.key().length() + found.value().remaining());
            return new TxnResult.Found(found);
        }

        private TxnResult getRange(TxnOperation.GetRange get) {
            RangeRead read = get.read();
            boolean isPast = read.revision() != 0;
            Outcome unavailable = isPast ? ranges.unavailable(read.revision()) : null;
            if (unavailable != null) {
                unreadable = unreadable != null ? unreadable : unavailable;
                return new TxnResult.Range(0, false, List.of());
            }
            boolean returnsValues = read.content() == RangeRead.Content.VALUES;
            boolean sortsByValue = read.order() == RangeRead.Order.VALUE && read.content() != RangeRead.Content.COUNT;
            long returnedMax = read.limit() == 0 ? Long.MAX_VALUE : read.limit();
            List<KeyValue> found = isPast
                    ? ranges.past(read.range(), read.revision(), returnsValues || sortsByValue)
                    : list(read.range(), sortsByValue ? Long.MAX_VALUE : returnsValues ? returnedMax : 0);
            if (read.content() == RangeRead.Content.COUNT) {
                return new TxnResult.Range(found.size(), false, List.of());
            }
            boolean hasValues = isPast || sortsByValue;
            List<KeyValue> arranged = read.filterAndSort(
                    sortsByValue && !isPast
                            ? found.stream().map(this::withValue).toList()
                            : found);
            boolean more = read.limit() > 0 && arranged.size() > read.limit();
            List<KeyValue> items = new ArrayList<>();
            for (KeyValue item : more ? arranged.subList(0, (int) read.limit()) : arranged) {
                items.add(countInResult(!returnsValues ? item.withoutValue() : hasValues ? item : withValue(item)));
            }
            return new TxnResult.Range(found.size(), more, List.copyOf(items));
        }

        private TxnResult increment(TxnOperation.Increment increment) {
            Key key = increment.key();
            KeyValue before = find(key);
            OptionalLong number = before == null ? OptionalLong.of(0) : Counter.read(before.value());
            if (number.isEmpty() || overflows(number.getAsLong(), increment.by())) {
                throw new RejectedException(new Outcome.NotANumber(revision.last(), key, number.isPresent()));
            }
            long sum = number.getAsLong() + increment.by();
            KeyValue next = write(key, before, Counter.write(sum), before == null ? 0 : before.lease());
            return new TxnResult.Incremented(sum, next.version(), next.createRevision());
        }

        private KeyValue write(Key key, @Nullable KeyValue before, ByteBuffer value, long lease) {
            KeyValue next = KeyTable.next(key, before, value, revision.next(), lease);
            change(key, next);
            if (before == null) {
                created.add(next);
            }
            return next;
        }

        private void change(Key key, @Nullable KeyValue next) {
            if (appended.contains(key)) {
                throw new RejectedException(new Outcome.PreconditionFailed(revision.last(), 0));
            }
            changed.put(key, next);
            order.add(key);
        }

        /**
         * Returns the range's keys in order, including the draft's changes. Only keys written in the draft have values.
         */
        private List<KeyValue> list(KeyRange range, long valuesNeeded) {
            List<KeyValue> found = new ArrayList<>();
            for (KeyValue stored : ranges.current(range, valuesNeeded)) {
                KeyValue item = changed.getOrDefault(stored.key(), stored);
                if (item != null) {
                    found.add(item);
                }
            }
            created.stream().filter(item -> range.contains(item.key())).forEach(found::add);
            found.sort(Comparator.comparing(KeyValue::key));
            return found;
        }

        private KeyValue withValue(KeyValue listed) {
            return changed.containsKey(listed.key()) ? listed : ranges.withValue(listed);
        }

        private KeyValue countInResult(KeyValue item) {
            addResultBytes(ITEM_BYTES + item.key().length() + item.value().remaining());
            return item;
        }

        /**
         * Counts bytes toward the size limit of a transaction's result. The state machine itself enforces this limit,
         * because the result may be stored in the state as part of an idempotency record.
         */
        private void addResultBytes(int bytes) {
            resultBytes += bytes;
            if (resultBytes > Command.Txn.RESULT_BYTES_MAX) {
                throw new RejectedException(new Outcome.AnswerTooLarge(revision.last(), Command.Txn.RESULT_BYTES_MAX));
            }
        }

        private @Nullable KeyValue findMetadata(Key key) {
            return changed.containsKey(key) ? find(key) : keys.findMetadata(key);
        }

        private @Nullable KeyValue find(Key key) {
            return changed.containsKey(key) ? changed.get(key) : keys.find(key);
        }
    }

    private static void rejectIf(@Nullable Outcome rejection) {
        if (rejection != null) {
            throw new RejectedException(rejection);
        }
    }

    private static boolean overflows(long number, long by) {
        long sum = number + by;
        return ((number ^ sum) & (by ^ sum)) < 0;
    }
}
