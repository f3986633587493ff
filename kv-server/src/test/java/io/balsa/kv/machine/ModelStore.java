package io.balsa.kv.machine;

import io.balsa.kv.AccessCommand;
import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.RandomCommands;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.TxnResult;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The state machine once more, as plainly as it can be written: no bytes, no tables, every query computed in full. */
final class ModelStore {
    private record Id(@Nullable String user, IdempotencyKey key) {}

    private record Attempt(Command command, boolean hasCaller, Outcome outcome) {}

    private final TreeMap<Key, KeyValue> keys = new TreeMap<>();
    private final LinkedHashMap<Id, Attempt> attempts = new LinkedHashMap<>();
    private final ModelLeases leases = new ModelLeases(keys);
    private final ModelAccess access = new ModelAccess();
    final ModelHistory history = new ModelHistory();
    private final int attemptsMax;
    private final LeaseLimits limits;
    private long revision;

    /** Run behind each revision of a command that has several. */
    Runnable revisionEnds = () -> {};

    ModelStore(int attemptsMax) {
        this(attemptsMax, LeaseLimits.DEFAULT);
    }

    ModelStore(int attemptsMax, LeaseLimits limits) {
        this.attemptsMax = attemptsMax;
        this.limits = limits;
    }

    /** From here on the cluster requires this command version. */
    void require(int version) {
        if (version >= 5) {
            access.upgrade();
        }
    }

    boolean isTurnedOff() {
        return access.isTurnedOff();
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

    /** What anybody asks for, who says who he is or does not. */
    Outcome apply(Command command) {
        if (command instanceof Command.By by) {
            String user = access.userOf(by.caller());
            boolean limited = access.isOn();
            if (limited && (user == null || !access.may(user, by.command(), leases))) {
                return new Outcome.Denied(revision, user != null);
            }
            long before = revision;
            Outcome outcome = by.command() instanceof AccessCommand change
                    ? new Outcome.AccessChanged(revision, access.apply(change))
                    : applyAllowed(by.command(), true, user);
            if (limited && user != null && revision > before && leases.has(revision)) {
                access.owns(revision, user);
            }
            return outcome;
        }
        boolean isOfServers = command instanceof LeaseCommand.Elapsed
                || command instanceof LeaseCommand.KeepAlive
                || command instanceof HistoryCommand.Trim;
        if (access.isOn() && !isOfServers) {
            return new Outcome.Denied(revision, false);
        }
        return command instanceof AccessCommand change
                ? new Outcome.AccessChanged(revision, access.apply(change))
                : applyAllowed(command, false, null);
    }

    private Outcome applyAllowed(Command command, boolean hasCaller, @Nullable String user) {
        if (command instanceof HistoryCommand aboutHistory) {
            return history.apply(aboutHistory, revision);
        }
        if (command instanceof Command.Once once) {
            Id id = new Id(access.isVersion5() ? user : null, once.id());
            Attempt first = attempts.getOrDefault(id, attempts.get(new Id(null, once.id())));
            if (first != null
                    && first.command().equals(once.command())
                    && (access.isVersion5() || first.hasCaller() == hasCaller)) {
                return first.outcome();
            }
            if (attempts.containsKey(id)) {
                return new Outcome.IdempotencyKeyReused(revision);
            }
            Outcome outcome = applyAllowed(once.command(), hasCaller, user);
            attempts.put(id, new Attempt(once.command(), hasCaller, outcome));
            if (attempts.size() > attemptsMax) {
                attempts.remove(attempts.keySet().iterator().next());
            }
            return outcome;
        }
        boolean addsLease = command instanceof LeaseCommand.Grant
                || (command instanceof LeaseCommand.Acquire acquire
                        && (acquire.waitMillis() > 0 || leases.holder(acquire.name()) == 0));
        if (addsLease && leases.size() >= limits.leases()) {
            return new Outcome.LeasesFull(revision, limits.leases(), false);
        }
        Outcome outcome = command instanceof LeaseCommand aboutLeases
                ? leases.apply(aboutLeases, revision, revisionEnds)
                : command instanceof Command.Fenced fenced ? fenced(fenced) : applyToKeys(command, 0);
        revision = outcome.revision();
        leases.keysHaveChanged();
        return outcome;
    }

    private Outcome fenced(Command.Fenced fenced) {
        long holder = leases.holder(fenced.name());
        if (holder != fenced.fence()) {
            return new Outcome.FenceLost(revision, holder);
        }
        return fenced.command() instanceof LeaseCommand end
                ? leases.apply(end, revision, revisionEnds)
                : applyToKeys(fenced.command(), 0);
    }

    private Outcome applyToKeys(Command command, long lease) {
        if (command instanceof Command.Attached attached) {
            if (attached.lease() != 0 && !leases.isAlive(attached.lease())) {
                return new Outcome.LeaseNotFound(revision, attached.lease());
            }
            KeyValue old = attached.command() instanceof Command.Put put ? keys.get(put.key()) : null;
            boolean freesOne = access.isVersion5() && old != null && leases.endsWithItsOnlyKey(old.lease());
            if (attached.lease() == 0 && leases.size() >= limits.leases() && !freesOne) {
                return new Outcome.LeasesFull(revision, limits.leases(), false);
            }
            if (hasNoRoom(attached.lease(), old, keys)) {
                return new Outcome.LeasesFull(revision, limits.keys(), true);
            }
            long id = attached.lease() == 0 ? revision + 1 : attached.lease();
            Outcome outcome = applyToKeys(attached.command(), id);
            if (attached.lease() == 0 && outcome instanceof Outcome.Written written) {
                leases.addOfKey(written.revision(), attached.ttlMillis());
            }
            return outcome;
        }
        if (command instanceof Command.DeleteRange delete) {
            List<Key> doomed = keysIn(delete.range());
            if (doomed.size() > delete.keysMax()) {
                return new Outcome.RangeTooLarge(revision, delete.keysMax());
            }
            revision += doomed.isEmpty() ? 0 : 1;
            doomed.forEach(keys::remove);
            return new Outcome.Deleted(revision, doomed.size(), null);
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

    /** Does one thing after the other, and takes all of it back when one cannot be done. */
    private Outcome transact(Command.Txn txn) {
        boolean succeeded = txn.conditions().stream()
                .allMatch(
                        condition -> condition.holds(keys.get(condition.range().singleKey())));
        TreeMap<Key, KeyValue> before = new TreeMap<>(keys);
        List<TxnResult> results = new ArrayList<>();
        long bytes = 0;
        for (TxnOperation operation : succeeded ? txn.then() : txn.otherwise()) {
            Key key = ((TxnOperation.OfKey) operation).key();
            KeyValue old = keys.get(key);
            if (operation instanceof TxnOperation.Get) {
                results.add(new TxnResult.Found(old));
                bytes += old == null ? 0 : key.length() + old.value().remaining();
            } else if (operation instanceof TxnOperation.Delete) {
                results.add(new TxnResult.Deleted(keys.remove(key) == null ? 0 : 1));
            } else if (operation instanceof TxnOperation.Put put) {
                if (put.lease() != 0 && !leases.isAlive(put.lease())) {
                    restore(before);
                    return new Outcome.LeaseNotFound(revision, put.lease());
                }
                if (hasNoRoom(put.lease(), old, before)) {
                    restore(before);
                    return new Outcome.LeasesFull(revision, limits.keys(), true);
                }
                KeyValue next = replace(old, key, put.value(), put.lease());
                results.add(new TxnResult.Written(next.version(), next.createRevision()));
            } else if (operation instanceof TxnOperation.Increment increment) {
                String number = old == null
                        ? "0"
                        : StandardCharsets.ISO_8859_1
                                .decode(old.value().duplicate())
                                .toString();
                boolean isNumber = number.matches("-?[0-9]{1,30}") && new BigInteger(number).bitLength() < 64;
                BigInteger sum =
                        isNumber ? new BigInteger(number).add(BigInteger.valueOf(increment.by())) : BigInteger.ZERO;
                if (!isNumber || sum.bitLength() >= 64) {
                    restore(before);
                    return new Outcome.NotANumber(revision, key, isNumber);
                }
                ByteBuffer text = ByteBuffer.wrap(sum.toString().getBytes(StandardCharsets.US_ASCII));
                KeyValue next = replace(old, key, text, old == null ? 0 : old.lease());
                results.add(new TxnResult.Incremented(sum.longValue(), next.version(), next.createRevision()));
            }
            if (bytes > Command.Txn.ANSWER_BYTES_MAX) {
                restore(before);
                return new Outcome.AnswerTooLarge(revision, Command.Txn.ANSWER_BYTES_MAX);
            }
        }
        if (access.isVersion5() && overfillsALease(before)) {
            restore(before);
            return new Outcome.LeasesFull(revision, limits.keys(), true);
        }
        revision += keys.equals(before) ? 0 : 1;
        return new Outcome.Transacted(revision, succeeded, results);
    }

    private boolean hasNoRoom(long lease, @Nullable KeyValue old, Map<Key, KeyValue> among) {
        return lease != 0 && (old == null || old.lease() != lease) && leases.attached(lease, among) >= limits.keys();
    }

    private boolean overfillsALease(Map<Key, KeyValue> before) {
        return keys.values().stream()
                .map(KeyValue::lease)
                .anyMatch(lease -> lease != 0
                        && leases.attached(lease, keys) > Math.max(limits.keys(), leases.attached(lease, before)));
    }

    private void restore(Map<Key, KeyValue> before) {
        keys.clear();
        keys.putAll(before);
    }

    private KeyValue replace(@Nullable KeyValue old, Key key, ByteBuffer value, long lease) {
        long next = revision + 1;
        KeyValue made = old == null
                ? new KeyValue(key, value, 1, next, next, lease)
                : new KeyValue(key, value, old.version() + 1, old.createRevision(), next, lease);
        keys.put(key, made);
        return made;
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
        String start = RandomCommands.latin(range.start());
        List<Key> found = new ArrayList<>();
        for (Key key : keys.keySet()) {
            String text = RandomCommands.latin(key.toBytes());
            byte[] end = range.end();
            if (text.compareTo(start) >= 0 && (end == null || text.compareTo(RandomCommands.latin(end)) < 0)) {
                found.add(key);
            }
        }
        return found;
    }

    QueryResult.Count count(Query.Count query) {
        long count = keysIn(query.range()).size();
        return new QueryResult.Count(revision, Math.min(count, query.countMax()), count > query.countMax());
    }

    /** All of the listing by name, in its order; null for a folder. Limits are not looked at. */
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
                boolean behind = query.reverse() ? text.compareTo(after) < 0 : text.compareTo(after) > 0;
                if (!behind || (!query.reverse() && after.equals(folder))) {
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
            int answered = items.size() + folders.size();
            if (answered == query.limit() || (answered > 0 && bytes > query.bytesMax())) {
                return new QueryResult.Page(revision, items, folders, last);
            }
            if (item == null) {
                folders.add(entry.getKey());
            } else {
                items.add(query.keysOnly() ? withoutValue(item) : item);
            }
            last = entry.getKey().toBytes();
        }
        return new QueryResult.Page(revision, items, folders, null);
    }

    private static KeyValue withoutValue(KeyValue item) {
        return new KeyValue(
                item.key(),
                ByteBuffer.allocate(0),
                item.version(),
                item.createRevision(),
                item.modRevision(),
                item.lease());
    }
}
