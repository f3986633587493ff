package io.balsa.kv.machine;

import io.balsa.kv.Access;
import io.balsa.kv.AccessCommand;
import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.LeaseKind;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.RandomCommands;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.TxnResult;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The reference model of the state machine. It uses plain collections, without encodings or indexes. */
final class ModelStore {
    private record Id(@Nullable String user, IdempotencyKey key) {}

    private record Attempt(Command command, boolean hasCaller, Outcome outcome) {}

    private final TreeMap<Key, KeyValue> keys = new TreeMap<>();
    private final LinkedHashMap<Id, Attempt> attempts = new LinkedHashMap<>();
    private final ModelLeases leases = new ModelLeases(keys);
    private final ModelAccess access = new ModelAccess();
    final ModelHistory history = new ModelHistory();
    final ModelSessions sessions;
    private final int attemptsMax;
    private final StateLimits limits;
    private long revision;

    /** Runs after each revision of a command that creates several. */
    Runnable onRevisionEnd = () -> {};

    ModelStore(int attemptsMax) {
        this(attemptsMax, StateLimits.DEFAULT);
    }

    ModelStore(int attemptsMax, StateLimits limits) {
        this.attemptsMax = attemptsMax;
        this.limits = limits;
        this.sessions = new ModelSessions(attemptsMax);
    }

    /** Activates the rules of this command version. */
    void require(int version) {
        if (version >= 5) {
            access.upgrade();
        }
    }

    boolean isTurnedOff() {
        return access.isTurnedOff();
    }

    void assertSameAccess(Access actual) {
        access.assertMatches(actual);
    }

    long revision() {
        return revision;
    }

    boolean hasLease(long lease) {
        return leases.has(lease);
    }

    int leases() {
        return leases.size();
    }

    /** Authorizes and applies a command, which may be unauthenticated. */
    Outcome apply(Command command) {
        if (command instanceof Command.Authenticated authenticated) {
            String user = access.userOf(authenticated.caller());
            boolean authEnabled = access.isEnabled();
            if (authEnabled && (user == null || !access.isAllowed(user, authenticated.command(), leases))) {
                Outcome denied = new Outcome.Denied(revision, user != null);
                return user != null && authenticated.command() instanceof Command.Sequenced write
                        ? sessions.apply(write, user, revision, () -> denied)
                        : denied;
            }
            long before = revision;
            Outcome outcome = authenticated.command() instanceof AccessCommand change
                    ? new Outcome.AccessChanged(revision, access.apply(change))
                    : applyAllowed(authenticated.command(), true, user);
            if (authEnabled && user != null && revision > before && leases.has(revision)) {
                access.setOwner(revision, user);
            }
            if (authenticated.command() instanceof LeaseCommand.GrantEtcd
                    && outcome instanceof Outcome.Granted granted) {
                access.setOwner(granted.lease(), authEnabled ? user : null);
            }
            return outcome;
        }
        boolean isInternal = command instanceof LeaseCommand.Elapsed
                || (command instanceof LeaseCommand.KeepAlive renewal && renewal.kind() == LeaseKind.NATIVE)
                || command instanceof HistoryCommand.Trim
                || command instanceof HistoryCommand.Stamp
                || command instanceof HistoryCommand.AdvanceForEtcd
                || command instanceof HistoryCommand.Freeze;
        if (access.isEnabled() && !isInternal) {
            return new Outcome.Denied(revision, false);
        }
        return command instanceof AccessCommand change
                ? new Outcome.AccessChanged(revision, access.apply(change))
                : applyAllowed(command, false, null);
    }

    private Outcome applyAllowed(Command command, boolean hasCaller, @Nullable String user) {
        if (command instanceof HistoryCommand.AdvanceForEtcd) {
            applyAllowed(new HistoryCommand.Enable(0, 0), hasCaller, user);
            revision += history.status().changesAfter() >= revision ? 1 : 0;
        }
        if (command instanceof HistoryCommand.Advance advance) {
            while (revision < advance.revision()) {
                endRevision(++revision);
            }
        }
        if (command instanceof HistoryCommand historyCommand) {
            Outcome outcome = history.apply(historyCommand, revision);
            history.record(revision, keys);
            return outcome;
        }
        if (command instanceof Command.Sequenced write) {
            return sessions.apply(
                    write,
                    access.isEnabled() ? user : null,
                    revision,
                    () -> applyAllowed(write.command(), hasCaller, user));
        }
        if (command instanceof Command.Idempotent idempotent) {
            Id id = new Id(access.isVersion5() ? user : null, idempotent.id());
            Attempt first = attempts.getOrDefault(id, attempts.get(new Id(null, idempotent.id())));
            if (first != null
                    && first.command().equals(idempotent.command())
                    && (access.isVersion5() || first.hasCaller() == hasCaller)) {
                return first.outcome();
            }
            if (attempts.containsKey(id)) {
                return new Outcome.IdempotencyKeyReused(revision);
            }
            Outcome outcome = applyAllowed(idempotent.command(), hasCaller, user);
            if (outcome instanceof Outcome.SteppingDown || outcome instanceof Outcome.NoWaiter) {
                return outcome;
            }
            attempts.put(id, new Attempt(idempotent.command(), hasCaller, outcome));
            if (attempts.size() > attemptsMax) {
                attempts.remove(attempts.keySet().iterator().next());
            }
            return outcome;
        }
        if (command instanceof LeaseCommand.KeepAliveAll renewals) {
            List<Long> ttlMillis = new ArrayList<>();
            for (long lease : renewals.leases()) {
                Command one = new LeaseCommand.KeepAlive(lease, 0);
                boolean isAllowed = !access.isEnabled() || (user != null && access.isAllowed(user, one, leases));
                ttlMillis.add(
                        isAllowed && applyAllowed(one, hasCaller, user) instanceof Outcome.Granted granted
                                ? granted.ttlMillis()
                                : 0L);
            }
            return new Outcome.Renewed(revision, ttlMillis);
        }
        boolean addsLease = command instanceof LeaseCommand.Grant
                || (command instanceof LeaseCommand.GrantEtcd grant && !leases.has(grant.id()))
                || (command instanceof LeaseCommand.Acquire acquire
                        && (acquire.waitMillis() > 0 || leases.holder(acquire.name()) == 0));
        if (addsLease && leases.size() >= limits.leases()) {
            return new Outcome.LeasesFull(revision, limits.leases(), false);
        }
        Outcome outcome = command instanceof LeaseCommand leaseCommand
                ? leases.apply(leaseCommand, revision, this::endRevision)
                : command instanceof Command.Fenced fenced ? fenced(fenced) : applyToKeys(command, 0);
        revision = outcome.revision();
        leases.keysHaveChanged();
        history.record(revision, keys);
        return outcome;
    }

    private void endRevision(long ended) {
        history.record(ended, keys);
        onRevisionEnd.run();
    }

    private Outcome fenced(Command.Fenced fenced) {
        long holder = leases.holder(fenced.name());
        if (holder != fenced.fence()) {
            return new Outcome.FenceLost(revision, holder);
        }
        return fenced.command() instanceof LeaseCommand end
                ? leases.apply(end, revision, this::endRevision)
                : applyToKeys(fenced.command(), 0);
    }

    private Outcome applyToKeys(Command command, long lease) {
        if (command instanceof Command.WithLease attached) {
            if (attached.lease() != 0 && !leases.isAlive(attached.lease())) {
                return new Outcome.LeaseNotFound(revision, attached.lease());
            }
            KeyValue old = attached.command() instanceof Command.Put put ? keys.get(put.key()) : null;
            boolean freesOne = access.isVersion5() && old != null && leases.endsWithItsOnlyKey(old.lease());
            if (attached.lease() == 0 && leases.size() >= limits.leases() && !freesOne) {
                return new Outcome.LeasesFull(revision, limits.leases(), false);
            }
            if (isLeaseFull(attached.lease(), old, keys)) {
                return new Outcome.LeasesFull(revision, limits.keysPerLease(), true);
            }
            long id = attached.lease() == 0 ? revision + 1 : attached.lease();
            Outcome outcome = applyToKeys(attached.command(), id);
            if (attached.lease() == 0 && outcome instanceof Outcome.Written written) {
                leases.addKeyTtl(written.revision(), attached.ttlMillis());
            }
            return outcome;
        }
        if (command instanceof Command.DeleteRange delete) {
            List<Key> deleted = keysIn(delete.range());
            if (deleted.size() > delete.keysMax()) {
                return new Outcome.RangeTooLarge(revision, delete.keysMax());
            }
            revision += deleted.isEmpty() ? 0 : 1;
            deleted.forEach(keys::remove);
            return new Outcome.Deleted(revision, deleted.size(), null);
        }
        if (command instanceof Command.Txn txn) {
            return transact(txn);
        }
        if (command instanceof Command.Append append) {
            byte[] digits = String.format("%020d", revision + 1).getBytes(StandardCharsets.US_ASCII);
            Key key = Key.of(RandomCommands.concat(append.prefix().toBytes(), digits));
            return put(new Command.Put(key, append.value(), Precondition.ABSENT, false), lease);
        }
        return command instanceof Command.Put put ? put(put, lease) : delete((Command.Delete) command);
    }

    private Outcome put(Command.Put put, long lease) {
        KeyValue old = keys.get(put.key());
        long oldRevision = old == null ? 0 : old.modRevision();
        if (!holds(put.precondition(), oldRevision)) {
            return new Outcome.PreconditionFailed(revision, oldRevision);
        }
        revision++;
        long created = old == null ? revision : old.createRevision();
        long version = old == null ? 1 : old.version() + 1;
        keys.put(put.key(), new KeyValue(put.key(), put.value(), version, created, revision, lease));
        return new Outcome.Written(revision, version, created, put.returnPrevious() ? old : null);
    }

    private Outcome delete(Command.Delete delete) {
        KeyValue old = keys.get(delete.key());
        long oldRevision = old == null ? 0 : old.modRevision();
        if (!holds(delete.precondition(), oldRevision)) {
            return new Outcome.PreconditionFailed(revision, oldRevision);
        }
        if (old == null) {
            return new Outcome.Deleted(revision, 0, null);
        }
        keys.remove(delete.key());
        revision++;
        return new Outcome.Deleted(revision, 1, delete.returnPrevious() ? old : null);
    }

    /** Runs the operations in order, and rolls all of them back if one fails. */
    private Outcome transact(Command.Txn txn) {
        Transaction transaction = new Transaction();
        TxnResult.Nested result = transaction.run(txn);
        transaction.checkRelease();
        Outcome rejection = transaction.rejection != null ? transaction.rejection : transaction.unreadable;
        if (rejection == null && access.isVersion5() && overfillsALease(transaction.before)) {
            rejection = new Outcome.LeasesFull(revision, limits.keysPerLease(), true);
        }
        if (rejection != null) {
            restore(transaction.before);
            return rejection;
        }
        TxnOperation.Append leased = transaction.withNewLease;
        if (leased != null && leased.isGranted()) {
            leases.apply(new LeaseCommand.Grant(leased.ttlMillis()), revision, this::endRevision);
        } else if (leased != null) {
            leases.addKeyTtl(revision + 1, leased.ttlMillis());
        }
        if (transaction.released != 0) {
            leases.apply(new LeaseCommand.Revoke(transaction.released), revision, this::endRevision);
        }
        revision += keys.equals(transaction.before) && transaction.released == 0 ? 0 : 1;
        return new Outcome.Transacted(revision, result.succeeded(), result.results());
    }

    /** Modifies the keys in place. It continues after a rejected operation, and reports the first rejection. */
    private final class Transaction {
        private static final TxnResult IGNORED = new TxnResult.Deleted(0);

        final TreeMap<Key, KeyValue> before = new TreeMap<>(keys);

        @Nullable
        Outcome rejection;

        @Nullable
        Outcome unreadable;

        TxnOperation.@Nullable Append withNewLease;
        long released;

        private final Map<Key, KeyValue> appended = new HashMap<>();
        private long resultBytes;

        TxnResult.Nested run(Command.Txn txn) {
            boolean succeeded = txn.conditions().stream()
                    .allMatch(condition -> condition instanceof TxnCondition.OnLock lock
                            ? leases.holds(lock)
                            : ModelRanges.holds(condition, before));
            List<TxnResult> results = new ArrayList<>();
            (succeeded ? txn.then() : txn.otherwise()).forEach(operation -> {
                results.add(execute(operation));
                if (!keys.entrySet().containsAll(appended.entrySet())) {
                    reject(new Outcome.PreconditionFailed(revision, 0));
                }
            });
            return new TxnResult.Nested(succeeded, results);
        }

        private TxnResult reject(Outcome outcome) {
            rejection = rejection == null ? outcome : rejection;
            return IGNORED;
        }

        private void checkLease(long lease, boolean isUsable, @Nullable KeyValue old) {
            if (lease != 0 && !isUsable) {
                reject(new Outcome.LeaseNotFound(revision, lease));
            } else if (isLeaseFull(lease, old, before)) {
                reject(new Outcome.LeasesFull(revision, limits.keysPerLease(), true));
            }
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

        private TxnResult get(TxnOperation.Get get) {
            KeyValue old = keys.get(get.key());
            resultBytes += old == null ? 0 : get.key().length() + old.value().remaining();
            return resultBytes > Command.Txn.RESULT_BYTES_MAX
                    ? reject(new Outcome.AnswerTooLarge(revision, Command.Txn.RESULT_BYTES_MAX))
                    : new TxnResult.Found(old);
        }

        private TxnResult delete(TxnOperation.Delete delete) {
            return new TxnResult.Deleted(keys.remove(delete.key()) == null ? 0 : 1);
        }

        private TxnResult put(TxnOperation.Put put) {
            KeyValue old = keys.get(put.key());
            checkLease(put.lease(), leases.isAlive(put.lease()), old);
            KeyValue next = replace(old, put.key(), put.value(), put.lease());
            return new TxnResult.Written(next.version(), next.createRevision());
        }

        private TxnResult append(TxnOperation.Append append) {
            byte[] digits = String.format("%020d", revision + 1).getBytes(StandardCharsets.US_ASCII);
            Key key = Key.of(RandomCommands.concat(append.append().prefix().toBytes(), digits));
            boolean addsLease = append.ttlMillis() != 0;
            if (before.containsKey(key) || keys.containsKey(key) || (addsLease && withNewLease != null)) {
                return reject(new Outcome.PreconditionFailed(revision, 0));
            }
            checkLease(append.lease(), leases.isAlive(append.lease()), null);
            if (addsLease && leases.size() >= limits.leases()) {
                return reject(new Outcome.LeasesFull(revision, limits.leases(), false));
            }
            withNewLease = addsLease ? append : withNewLease;
            appended.put(key, replace(null, key, append.append().value(), addsLease ? revision + 1 : append.lease()));
            return new TxnResult.Written(1, revision + 1);
        }

        private TxnResult unlock(TxnOperation.Unlock unlock) {
            if (!Objects.equals(unlock.name(), leases.lockOf(unlock.fence()))) {
                return reject(new Outcome.FenceLost(revision, leases.holder(unlock.name())));
            }
            if (released != 0) {
                return reject(new Outcome.PreconditionFailed(revision, 0));
            }
            released = unlock.fence();
            return new TxnResult.Deleted(0);
        }

        void checkRelease() {
            if (released != 0 && leases.attached(released, before) + leases.attached(released, keys) > 0) {
                reject(new Outcome.PreconditionFailed(revision, 0));
            }
        }

        private TxnResult increment(TxnOperation.Increment increment) {
            KeyValue old = keys.get(increment.key());
            String number = old == null
                    ? "0"
                    : StandardCharsets.ISO_8859_1
                            .decode(old.value().duplicate())
                            .toString();
            boolean isNumber = number.matches("-?[0-9]{1,30}") && new BigInteger(number).bitLength() < 64;
            BigInteger sum =
                    isNumber ? new BigInteger(number).add(BigInteger.valueOf(increment.by())) : BigInteger.ZERO;
            if (!isNumber || sum.bitLength() >= 64) {
                return reject(new Outcome.NotANumber(revision, increment.key(), isNumber));
            }
            ByteBuffer text = ByteBuffer.wrap(sum.toString().getBytes(StandardCharsets.US_ASCII));
            KeyValue next = replace(old, increment.key(), text, old == null ? 0 : old.lease());
            return new TxnResult.Incremented(sum.longValue(), next.version(), next.createRevision());
        }

        private TxnResult update(TxnOperation.Update update) {
            KeyValue old = keys.get(update.key());
            ByteBuffer value = update.value() == null && old != null ? old.value() : update.value();
            Long lease = update.lease() == null && old != null ? Long.valueOf(old.lease()) : update.lease();
            if (value == null || lease == null) {
                return reject(new Outcome.PreconditionFailed(revision, 0));
            }
            if (update.lease() != null) {
                checkLease(lease, leases.isAlive(lease) && leases.isEtcd(lease), old);
            }
            replace(old, update.key(), value, lease);
            return new TxnResult.Updated(update.returnPrevious() ? old : null);
        }

        private TxnResult deleteRange(TxnOperation.DeleteRange delete) {
            List<KeyValue> deleted = ModelRanges.within(delete.range(), keys);
            deleted.forEach(item -> keys.remove(item.key()));
            return new TxnResult.Range(deleted.size(), false, delete.returnPrevious() ? deleted : List.of());
        }

        private TxnResult getRange(TxnOperation.GetRange get) {
            long at = get.read().revision();
            if (at == 0) {
                return ModelRanges.read(get.read(), keys);
            }
            Outcome unavailable = history.unavailable(get.read(), revision);
            if (unavailable != null) {
                unreadable = unreadable == null ? unavailable : unreadable;
                return IGNORED;
            }
            return ModelRanges.read(get.read(), history.keysAt(at));
        }
    }

    private boolean isLeaseFull(long lease, @Nullable KeyValue old, Map<Key, KeyValue> among) {
        return lease != 0
                && (old == null || old.lease() != lease)
                && leases.attached(lease, among) >= limits.keysPerLease();
    }

    private boolean overfillsALease(Map<Key, KeyValue> before) {
        return keys.values().stream()
                .map(KeyValue::lease)
                .anyMatch(lease -> lease != 0
                        && leases.attached(lease, keys)
                                > Math.max(limits.keysPerLease(), leases.attached(lease, before)));
    }

    private void restore(Map<Key, KeyValue> before) {
        keys.clear();
        keys.putAll(before);
    }

    private KeyValue replace(@Nullable KeyValue old, Key key, ByteBuffer value, long lease) {
        long next = revision + 1;
        KeyValue updated = old == null
                ? new KeyValue(key, value, 1, next, next, lease)
                : new KeyValue(key, value, old.version() + 1, old.createRevision(), next, lease);
        keys.put(key, updated);
        return updated;
    }

    private static boolean holds(Precondition precondition, long modRevision) {
        if (precondition instanceof Precondition.ModRevision mod) {
            return modRevision == mod.expected();
        }
        return precondition == Precondition.NONE || (precondition == Precondition.ABSENT) == (modRevision == 0);
    }

    @Nullable
    KeyValue get(Key key) {
        return keys.get(key);
    }

    /** Returns a copy of the keys that answers queries as of the given revision. */
    ModelStore copyOfKeys(long atRevision) {
        ModelStore copy = new ModelStore(attemptsMax);
        copy.keys.putAll(keys);
        copy.revision = atRevision;
        return copy;
    }

    Map<Key, KeyValue> keys() {
        return keys;
    }

    private List<Key> keysIn(KeyRange range) {
        return new ArrayList<>(
                ModelRanges.within(range, keys).stream().map(KeyValue::key).toList());
    }

    QueryResult.Count count(Query.Count query) {
        long count = keysIn(query.range()).size();
        return new QueryResult.Count(revision, Math.min(count, query.countMax()), count > query.countMax());
    }

    /** Returns the complete listing in order, ignoring the query's limits. Folders map to null. */
    private Map<Key, @Nullable KeyValue> listing(Query.Page query) {
        List<Key> inRange = keysIn(query.range());
        if (query.reverse()) {
            Collections.reverse(inRange);
        }
        String after = query.after() == null ? null : RandomCommands.latin(query.after());
        Map<Key, @Nullable KeyValue> listing = new LinkedHashMap<>();
        for (Key key : inRange) {
            String text = RandomCommands.latin(key.toBytes());
            String folder = folder(text, query);
            if (after != null) {
                boolean isAfterCursor = query.reverse() ? text.compareTo(after) < 0 : text.compareTo(after) > 0;
                if (!isAfterCursor || (!query.reverse() && after.equals(folder))) {
                    continue;
                }
            }
            if (folder == null) {
                listing.put(key, keys.get(key));
            } else {
                listing.put(Key.of(Arrays.copyOf(key.toBytes(), folder.length())), null);
            }
        }
        return listing;
    }

    private static @Nullable String folder(String key, Query.Page query) {
        if (query.delimiter() == null || query.delimiter().length == 0) {
            return null;
        }
        String delimiter = RandomCommands.latin(query.delimiter());
        int at = key.indexOf(delimiter, query.folderPrefixBytes());
        return at < 0 ? null : key.substring(0, at + delimiter.length());
    }

    QueryResult.Page page(Query.Page query) {
        List<KeyValue> items = new ArrayList<>();
        List<Key> folders = new ArrayList<>();
        long bytes = 0;
        byte[] last = null;
        for (Map.Entry<Key, @Nullable KeyValue> entry : listing(query).entrySet()) {
            KeyValue item = entry.getValue();
            bytes += entry.getKey().length();
            bytes += item == null || query.keysOnly() ? 0 : item.value().remaining();
            int returned = items.size() + folders.size();
            if (returned == query.limit() || (returned > 0 && bytes > query.bytesMax())) {
                return new QueryResult.Page(revision, items, folders, last);
            }
            if (item == null) {
                folders.add(entry.getKey());
            } else {
                items.add(query.keysOnly() ? item.withoutValue() : item);
            }
            last = entry.getKey().toBytes();
        }
        return new QueryResult.Page(revision, items, folders, null);
    }
}
