package io.balsa.kv.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.Randomized;
import io.balsa.kv.Change;
import io.balsa.kv.Command;
import io.balsa.kv.CommandVersions;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.HistoryStatus;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.QueryResult.NoHistory.Reason;
import io.balsa.kv.RandomCommands;
import io.balsa.kv.RandomEtcdCommands;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks history against a model that keeps a full copy of the keys at every revision. Commands are random, limits are tiny,
 * the machine is reloaded after random entries, and further entries are applied between the slices of a query.
 */
class HistoryModelTest {
    private static final int ROUNDS = Integer.getInteger("balsa.rounds", 24);
    private static final int ATTEMPTS_MAX = 5;
    private static final List<KeyRange> EVERYTHING = List.of(KeyRange.ofPrefix(new byte[0]));

    private final Set<Object> seen = new HashSet<>();

    @Test
    @Randomized
    void pastReadsMatchAModelThatCopiesEveryRevision() {
        long seed = RandomCommands.seed("HistoryModelTest");
        for (int round = 0; round < ROUNDS; round++) {
            new Round(new Random(seed + round), round % 2 == 0, false).run();
        }
        assertThat(seen)
                .contains((Object[]) Reason.values())
                .contains("sliced", "expiry", "lock", "within a revision", "timed", "found by time", "too early");
    }

    @Test
    @Randomized
    @Tag("extended")
    void etcdTransactionsAndLeasesAgreeWithTheModel() {
        long seed = RandomCommands.seed("HistoryModelTest.etcd");
        for (int round = 0; round < ROUNDS / 2; round++) {
            new Round(new Random(seed + round), round % 2 == 0, true).run();
        }
        assertThat(seen)
                .contains(
                        "read ahead",
                        Outcome.Transacted.class,
                        Outcome.Compacted.class,
                        Outcome.FutureRevision.class,
                        Outcome.LeaseExists.class,
                        Outcome.LeaseNotFound.class);
    }

    @Test
    @Randomized
    @Tag("extended")
    void largeValuesAreReplayedAlthoughTheirChangesOmitThem() {
        long seed = RandomCommands.seed("HistoryModelTest.large");
        for (int round = 0; round < ROUNDS / 2; round++) {
            new Round(new Random(seed + round), round % 2 == 0, round % 4 < 2)
                    .withLargeValues()
                    .run();
        }
        assertThat(seen).contains("omitted value", "expiry", "within a revision", Reason.COMPACTED, Reason.DISABLED);
    }

    @Test
    @Randomized
    void onlyReadsThatNeedAnUnrecordedValueFail() {
        long seed = RandomCommands.seed("HistoryModelTest.unrecorded");
        for (int round = 0; round < ROUNDS / 2; round++) {
            new Round(new Random(seed + round), false, round % 2 == 0)
                    .withLargeValues()
                    .upgradingAt(round % 3 * 50)
                    .run();
        }
        assertThat(seen).contains("unrecorded in a read", "unrecorded in a replay", "replayed without previous");
    }

    private final class Round {
        private final Random random;
        private final RandomCommands commands;
        private final @Nullable RandomEtcdCommands etcdCommands;

        /** Whether the limits are out of reach, so that the model predicts the oldest revision exactly. */
        private final boolean roomy;

        private final ModelStore model = new ModelStore(ATTEMPTS_MAX);
        private final List<ModelStore> copies = new ArrayList<>(List.of(model.copyOfKeys(0)));
        private final MemoryState state = new MemoryState();
        private final KvStateMachine machine;

        /** Applies the same entries in one piece, and is never reloaded. */
        private final KvStateMachine steady;

        private final ChangeLog ring = new ChangeLog(1 << 20);
        private final ChangeReader ringReader = new ChangeReader(ring);
        private final List<Change> reported = new ArrayList<>();
        private boolean hasLargeValues;

        /** The step before which command version 12 is activated. */
        private int upgradeStep = -1;

        private boolean isUpgraded;

        Round(Random random, boolean roomy, boolean withEtcd) {
            this.random = random;
            this.commands = new RandomCommands(random);
            this.etcdCommands = withEtcd ? new RandomEtcdCommands(random, "n", true) : null;
            this.roomy = roomy;
            long entryBytesMax = roomy ? History.ENTRY_BYTES_MAX : random.nextBoolean() ? 4_000 : 60_000;
            StateLimits limits = new StateLimits(
                    ATTEMPTS_MAX, Long.MAX_VALUE, LeaseCommand.LEASES_MAX, LeaseCommand.KEYS_MAX, entryBytesMax);
            machine = new KvStateMachine(state, ring, limits);
            steady = new KvStateMachine(new MemoryState(), new ChangeLog(1 << 10), limits);
            model.onRevisionEnd = this::keepCopy;
        }

        Round withLargeValues() {
            hasLargeValues = true;
            commands.useLargeValues();
            if (etcdCommands != null) {
                etcdCommands.useLargeValues();
            }
            return this;
        }

        Round upgradingAt(int step) {
            upgradeStep = step;
            return this;
        }

        private void upgrade() {
            long index = machine.lastApplied() + 1;
            machine.applyMembership(index, ByteBuffer.allocate(0), CommandVersions.UNRECORDED_VALUES);
            steady.applyMembership(index, ByteBuffer.allocate(0), CommandVersions.UNRECORDED_VALUES);
            model.require(CommandVersions.UNRECORDED_VALUES);
            isUpgraded = true;
        }

        void run() {
            for (int i = 0; i < 400; i++) {
                if (i == upgradeStep) {
                    upgrade();
                }
                apply(nextCommand());
                if (random.nextInt(8) == 0) {
                    machine.reload();
                    ringReader.moveTo(ring.end());
                }
                checkPastRead();
                if (i % 4 == 0) {
                    checkVersions();
                    checkRevisionAtATime();
                }
                if (i % 16 == 0) {
                    checkChanges();
                }
            }
            apply(new HistoryCommand.Disable());
            while (machine.history().millisBetweenTrims() != Long.MAX_VALUE) {
                apply(new HistoryCommand.Trim(0));
            }
            state.scan(new byte[1], null, false, (key, value) -> {
                boolean isSetting =
                        Arrays.equals(key, Tables.HISTORY_RULES) || Arrays.equals(key, Tables.HISTORY_OVERHEAD);
                assertThat(Tables.isHistory(key) && !isSetting)
                        .as("a record of table %d is left", key[0])
                        .isFalse();
                return true;
            });
            assertThat(machine.stateHash()).isEqualTo(StateHash.of(state));
        }

        private Command nextCommand() {
            if (hasLargeValues && random.nextInt(4) == 0) {
                return new Command.Put(someKey(), commands.value(), Precondition.NONE, false);
            }
            if (etcdCommands != null && random.nextInt(3) > 0) {
                return etcdCommands.next(model.revision());
            }
            if (random.nextInt(8) == 0) {
                return new HistoryCommand.Stamp(someTime());
            }
            int kind = random.nextInt(200);
            if (kind < (machine.history().status().enabled() ? 2 : 20)) {
                return roomy
                        ? kind % 2 == 0 ? new HistoryCommand.Enable(0, 0) : new HistoryCommand.AdvanceForEtcd()
                        : new HistoryCommand.Enable(1L << random.nextInt(8, 17), random.nextInt(3) * 1_000L);
            }
            Key hot = Key.of("n" + random.nextInt(4));
            return switch (kind) {
                case 20 -> new HistoryCommand.Disable();
                case 21 ->
                    new HistoryCommand.Compact(Math.max(Query.At.NOW, model.revision() + 3 - random.nextInt(60)));
                case 22, 23, 24, 25 -> new HistoryCommand.Trim(random.nextInt(600));
                case 27 -> new HistoryCommand.Freeze();
                case 28 -> new HistoryCommand.Advance(Math.max(0, model.revision() + random.nextInt(-3, 8)));
                case 26 -> new Command.Put(hot, ByteBuffer.allocate(random.nextInt(40_000)), Precondition.NONE, false);
                default -> {
                    if (kind < 50) {
                        yield new Command.Delete(hot, Precondition.NONE, false);
                    }
                    yield kind < 100 ? commands.nearLeaseLimits(model.revision()) : commands.next(model.revision());
                }
            };
        }

        /** Mostly increases, but often jumps back. */
        private long someTime() {
            return 1 + machine.lastApplied() + random.nextInt(30);
        }

        private void keepCopy() {
            copies.add(model.copyOfKeys(copies.size()));
        }

        private void apply(Command command) {
            ByteBuffer bytes = CommandCodec.encode(command);
            long index = machine.lastApplied() + 1;
            long bytesBefore = machine.history().status().bytes();
            model.history.oldestWithinLimits =
                    roomy ? 0 : machine.history().status().oldestRevision();
            while (!machine.prepare(bytes, 1)) {
                seen.add("read ahead");
            }
            Outcome outcome = machine.beginApply(index, bytes);
            while (machine.isApplying()) {
                machine.continueApply(1);
            }
            assertThat(Reference.predictable(outcome)).as("%s", command).isEqualTo(model.apply(command));
            seen.add(outcome.getClass());
            if (etcdCommands != null) {
                etcdCommands.observe(outcome);
            }
            assertThat(steady.apply(index, bytes)).isEqualTo(outcome);
            assertThat(machine.stateHash()).as("after %s", command).isEqualTo(steady.stateHash());
            if (copies.size() == model.revision()) {
                keepCopy();
            }
            if (ring.publish(machine.revision())) {
                while (ringReader.next(ring.end())) {
                    reported.add(ringReader.change());
                    noteIfUnrecorded(reported.getLast());
                }
                assertThat(ringReader.isLost()).isFalse();
            }
            checkStatus(bytesBefore);
        }

        private void noteIfUnrecorded(Change change) {
            if (isUpgraded && machine.history().isEnabled() && change.lock() == null && !change.previousKnown()) {
                model.history.loseValue(
                        Objects.requireNonNull(valueAt(change.key(), change.revision() - 1)), change.revision());
            }
        }

        /** Returns the versions whose values a query may need. */
        private Stream<KeyValue> neededBy(Query query, long revision) {
            Stream<KeyValue> then = copies.get((int) revision).keys().values().stream();
            return switch (query) {
                case Query.At(long _, Query.Get get) ->
                    then.filter(item -> item.key().equals(get.key()));
                case Query.At(long _, Query.Page page)
                when !page.keysOnly() -> then.filter(item -> page.range().contains(KeyRange.of(item.key())));
                case Query.Versions versions -> then.filter(item -> item.key().equals(versions.key()));
                case Query.Changes changes ->
                    reported.stream()
                            .filter(change -> change.revision() > revision)
                            .map(Change::current)
                            .filter(Objects::nonNull)
                            .filter(item -> item.value().remaining() >= RecordedChange.LARGE_VALUE_BYTES)
                            .filter(item ->
                                    changes.keys().stream().anyMatch(range -> range.contains(KeyRange.of(item.key()))));
                default -> Stream.empty();
            };
        }

        private void checkStatus(long bytesBefore) {
            HistoryStatus status = machine.history().status();
            HistoryStatus expected = model.history.status();
            assertThat(status.oldestRevision()).isBetween(expected.oldestRevision(), model.revision());
            // Only the open block can exceed the limit, along with the marks and the overhead of its changes.
            long openBytesMax = isUpgraded ? 40 << 10 : 33 << 10;
            assertThat(status.bytes())
                    .isLessThanOrEqualTo(Math.max(Math.max(status.bytesMax(), bytesBefore), openBytesMax));
            if (roomy) {
                assertThat(status.oldestRevision()).isEqualTo(expected.oldestRevision());
                assertThat(status.changesAfter()).isEqualTo(expected.changesAfter());
            }
        }

        /** Prefers the edges of history. */
        private long someRevision() {
            long oldest = machine.history().status().oldestRevision();
            return switch (random.nextInt(8)) {
                case 0 -> Math.max(0, oldest - 1);
                case 1, 2 -> oldest;
                case 3 -> model.revision() + random.nextInt(2);
                default -> random.nextLong(oldest, model.revision() + 1);
            };
        }

        private Key someKey() {
            return random.nextInt(4) == 0 ? commands.key() : Key.of("n" + random.nextInt(6));
        }

        /** Returns null if the revision is unavailable, after checking that the query said so. */
        private @Nullable QueryResult read(Query query, long revision) {
            long workMax = 1L << random.nextInt(20);
            QueryResult result = machine.querySlice(query, workMax);
            while (result == null) {
                seen.add("sliced");
                if (random.nextInt(16) == 0) {
                    apply(nextCommand());
                }
                result = machine.querySlice(query, workMax);
            }
            HistoryStatus status = machine.history().status();
            long oldest = query instanceof Query.Changes ? status.changesAfter() : status.oldestRevision();
            boolean isFuture = revision > model.revision() && !(query instanceof Query.Changes);
            if (status.enabled() && revision >= oldest && !isFuture) {
                if (result instanceof QueryResult.NoHistory missing) {
                    assertThat(neededBy(query, revision).map(item -> model.history.firstUnrecorded(Stream.of(item))))
                            .as("%s gave %s", query, missing)
                            .contains(missing.oldest());
                    assertThat(missing.oldest()).isGreaterThan(revision);
                    seen.add(query instanceof Query.Changes ? "unrecorded in a replay" : "unrecorded in a read");
                    return null;
                }
                assertThat(result.revision()).isEqualTo(model.revision());
                return result;
            }
            Reason reason = !status.enabled() ? Reason.DISABLED : isFuture ? Reason.FUTURE : Reason.COMPACTED;
            assertThat(result).isEqualTo(new QueryResult.NoHistory(model.revision(), reason, oldest));
            seen.add(reason);
            return null;
        }

        private void checkPastRead() {
            long revision = someRevision();
            long requested = revision == model.revision() ? Query.At.NOW : revision;
            Query query = switch (random.nextInt(4)) {
                case 0 -> new Query.Get(someKey());
                case 1 -> new Query.Count(commands.range(), random.nextInt(40));
                default -> commands.page();
            };
            if (!(read(new Query.At(requested, query), revision) instanceof QueryResult.At at)) {
                return;
            }
            ModelStore then = copies.get((int) revision);
            if (query instanceof Query.Get get) {
                assertThat(at.result()).isEqualTo(new QueryResult.One(revision, then.get(get.key())));
            } else if (query instanceof Query.Count count) {
                assertThat(at.result()).isEqualTo(then.count(count));
            } else {
                QueryResult.Page expected = then.page((Query.Page) query);
                QueryResult.Page page = (QueryResult.Page) at.result();
                assertThat(page.revision()).isEqualTo(revision);
                assertThat(page.items()).isEqualTo(expected.items());
                assertThat(page.folders()).isEqualTo(expected.folders());
                assertThat(page.last()).isEqualTo(expected.last());
            }
        }

        private void checkVersions() {
            Key key = someKey();
            long revision = someRevision();
            while (read(new Query.Versions(key, revision, 1 + random.nextInt(6), random.nextInt(200), false), revision)
                    instanceof QueryResult.Versions page) {
                List<Change> expected = versions(key, revision);
                int count = page.items().size();
                assertThat(page.next() == 0).as("the last page").isEqualTo(count == expected.size());
                assertThat(page.items()).isEqualTo(expected.subList(0, count));
                for (int i = 0; i < count; i++) {
                    checkTime(page.items().get(i).revision(), page.times().get(i));
                }
                for (Change version : page.items()) {
                    KeyValue value = version.current();
                    if (value != null && value.lease() != 0 && !model.hasLease(value.lease())) {
                        assertThat(page.endedLeases()).contains(value.lease());
                    }
                }
                if (page.next() == 0) {
                    return;
                }
                assertThat(versions(key, page.next())).isEqualTo(expected.subList(count, expected.size()));
                revision = page.next();
            }
        }

        /** A change that has left the history may have lost its time, but must not get another. */
        private void checkTime(long revision, long time) {
            if (time != 0 || revision > machine.history().status().changesAfter()) {
                assertThat(time).as("the time of %d", revision).isEqualTo(model.history.timeOf(revision));
                seen.add(time == 0 ? "untimed" : "timed");
            }
        }

        private void checkRevisionAtATime() {
            long time = someTime() - random.nextInt(100);
            long oldest = machine.history().status().oldestRevision();
            QueryResult result = machine.query(new Query.RevisionAt(time));
            if (result instanceof QueryResult.Timed timed) {
                seen.add("found by time");
                long found = timed.found();
                assertThat(found).isBetween(oldest, model.revision());
                if (found < model.revision()) {
                    assertThat(model.history.timeOf(found + 1)).isGreaterThan(time);
                }
                for (KeyValue item : copies.get((int) found).keys().values()) {
                    assertThat(model.history.timeOf(item.modRevision())).isLessThanOrEqualTo(time);
                }
            } else if (result instanceof QueryResult.TimeUnknown unknown && unknown.earliestMillis() != 0) {
                seen.add("too early");
                assertThat(unknown.earliestMillis()).isGreaterThan(time);
                assertThat(machine.query(new Query.RevisionAt(unknown.earliestMillis())))
                        .isInstanceOf(QueryResult.Timed.class);
            } else {
                assertThat(model.history.timeOf(model.revision()))
                        .as("%s", result)
                        .isZero();
            }
        }

        private List<Change> versions(Key key, long newest) {
            HistoryStatus status = machine.history().status();
            List<Change> versions = new ArrayList<>();
            for (long revision = newest; revision >= status.oldestRevision(); revision--) {
                KeyValue now = valueAt(key, revision);
                boolean changed = revision > 0 && !Objects.equals(now, valueAt(key, revision - 1));
                if (now != null && (changed || revision == status.oldestRevision())) {
                    versions.add(new Change(now.modRevision(), key, now));
                } else if (changed && revision > status.changesAfter()) {
                    versions.add(new Change(revision, key, null, isExpiry(key, revision), null));
                }
            }
            return versions;
        }

        private boolean isExpiry(Key key, long revision) {
            return reported.stream()
                    .anyMatch(change ->
                            change.revision() == revision && change.key().equals(key) && change.expired());
        }

        private @Nullable KeyValue valueAt(Key key, long revision) {
            return copies.get((int) revision).get(key);
        }

        /** History must replay exactly what the change log reported, and that must be the difference between the copies. */
        private void checkChanges() {
            long first = Math.min(someRevision(), model.revision());
            List<KeyRange> keys = random.nextBoolean() ? EVERYTHING : List.of(commands.range(), KeyRange.of(someKey()));
            List<KeyRange> locks = random.nextBoolean() ? EVERYTHING : List.of();
            List<Change> replayed = new ArrayList<>();
            QueryResult.Changes page = new QueryResult.Changes(Long.MAX_VALUE, List.of(), first, 0);
            while (!page.isCaughtUp()) {
                Query query =
                        new Query.Changes(page.through(), page.position(), keys, locks, random.nextInt(500), true);
                if (!(read(query, page.through()) instanceof QueryResult.Changes next)) {
                    return;
                }
                page = next;
                replayed.addAll(next.items());
                next.items()
                        .forEach(change -> seen.add(
                                change.revision() > next.through()
                                        ? "within a revision"
                                        : change.expired() ? "expiry" : change.lock() != null ? "lock" : "key"));
            }
            assertThat(replayed)
                    .isEqualTo(reported.stream()
                            .filter(change -> change.revision() > first)
                            .filter(change -> (change.lock() == null ? keys : locks)
                                    .stream().anyMatch(range -> range.contains(KeyRange.of(change.key()))))
                            .toList());
            for (long revision = first + 1; revision <= model.revision() && keys.equals(EVERYTHING); revision++) {
                checkDifference(revision, replayed);
            }
        }

        private void checkDifference(long revision, List<Change> replayed) {
            Set<Key> changed = new TreeSet<>(copies.get((int) revision).keys().keySet());
            changed.addAll(copies.get((int) revision - 1).keys().keySet());
            changed.removeIf(key -> Objects.equals(valueAt(key, revision), valueAt(key, revision - 1)));
            for (Change change : replayed) {
                if (change.revision() == revision && change.lock() == null) {
                    assertThat(changed.remove(change.key())).isTrue();
                    assertThat(change.current()).isEqualTo(valueAt(change.key(), revision));
                    if (change.previousKnown()) {
                        assertThat(change.previous()).isEqualTo(valueAt(change.key(), revision - 1));
                    } else {
                        assertThat(isUpgraded).isTrue();
                        seen.add("replayed without previous");
                    }
                    if (change.current() != null
                            && change.current().value().remaining() >= RecordedChange.LARGE_VALUE_BYTES
                            && model.history.timeOf(revision) != 0) {
                        seen.add("omitted value");
                    }
                }
            }
            assertThat(changed).isEmpty();
        }
    }
}
