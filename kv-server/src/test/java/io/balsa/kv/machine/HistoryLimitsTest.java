package io.balsa.kv.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.kv.AccessCommand;
import io.balsa.kv.Change;
import io.balsa.kv.Command;
import io.balsa.kv.CommandVersions;
import io.balsa.kv.Credential;
import io.balsa.kv.HistoryCommand;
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
import io.balsa.kv.Role;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits and edges of history, one at a time. {@link HistoryModelTest} covers their combinations. */
class HistoryLimitsTest {
    private static final KeyRange ALL = KeyRange.ofPrefix(new byte[0]);
    private static final Command ENABLE = new HistoryCommand.Enable(0, 0);

    private final MemoryState state = new MemoryState();
    private final ChangeLog ring = new ChangeLog(1 << 20);
    private final KvStateMachine machine = new KvStateMachine(state, ring);
    private long lease;

    private Outcome apply(Command command) {
        return machine.apply(machine.lastApplied() + 1, CommandCodec.encode(command));
    }

    private long put(String key, int valueBytes) {
        return apply(new Command.Put(Key.of(key), ByteBuffer.allocate(valueBytes), Precondition.NONE, false))
                .revision();
    }

    private long delete(String key) {
        return apply(new Command.Delete(Key.of(key), Precondition.NONE, false)).revision();
    }

    private QueryResult read(long revision, Query query) {
        QueryResult result = machine.query(new Query.At(revision, query));
        return result instanceof QueryResult.At at ? at.result() : result;
    }

    private @Nullable KeyValue get(String key, long revision) {
        return ((QueryResult.One) read(revision, new Query.Get(Key.of(key)))).keyValue();
    }

    private static Query.Page page(byte @Nullable [] after) {
        return new Query.Page(ALL, after, 10_000, Long.MAX_VALUE, false, false, null, 0);
    }

    private long historyRecords() {
        List<byte[]> keys = new ArrayList<>();
        state.scan(Tables.historyBlocksFrom(), null, false, (key, value) -> keys.add(key));
        return keys.size();
    }

    @Test
    void noMvccHistoryRecordsAreStoredUntilHistoryIsEnabled() {
        put("a", 1);
        delete("a");
        long hash = machine.stateHash();
        apply(new HistoryCommand.Disable());
        apply(new HistoryCommand.Compact(1));
        apply(new HistoryCommand.Trim(1_000));

        assertThat(machine.stateHash()).isEqualTo(hash);
        assertThat(state.size()).as("the revision and the hash").isEqualTo(2);
        assertThat(machine.history().millisBetweenTrims()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aDeletedKeyIsReadableAtEarlierRevisions() {
        long created = put("a", 1);
        apply(ENABLE);
        long deleted = delete("a");
        long again = put("a", 2);

        assertThat(get("a", created)).extracting(KeyValue::modRevision).isEqualTo(created);
        assertThat(get("a", deleted)).isNull();
        assertThat(get("a", again)).extracting(KeyValue::modRevision).isEqualTo(again);
    }

    @Test
    void keyDeletedTwiceStaysReadableInHistoryAfterTheFirstDeleteIsCompacted() {
        apply(ENABLE);
        put("a", 1);
        delete("a");
        apply(new HistoryCommand.Trim(0));
        long again = put("a", 2);
        delete("a");
        apply(new HistoryCommand.Compact(again));

        assertThat(get("a", again)).isNotNull();
    }

    @Test
    void compactionKeepsTheChangesAtTheCompactionRevision() {
        apply(ENABLE);
        long created = put("a", 1);
        long deleted = delete("a");
        apply(new HistoryCommand.Compact(deleted));

        assertThat(read(created, page(null))).isEqualTo(new QueryResult.NoHistory(deleted, Reason.COMPACTED, deleted));
        QueryResult changes = machine.query(new Query.Changes(created, 0, List.of(ALL), List.of(), 1_000, false));
        assertThat(((QueryResult.Changes) changes).items()).containsExactly(new Change(deleted, Key.of("a"), null));
    }

    @Test
    void partlyFilledHistoryBlockSurvivesAReload() {
        apply(ENABLE);
        long first = put("a", 1);
        put("a", 2);
        machine.reload();
        put("a", 3);

        assertThat(get("a", first)).extracting(KeyValue::version).isEqualTo(1L);
    }

    @Test
    void mvccHistorySizeAndRecordCountStayBoundedUnderRepeatedCreatesAndDeletes() {
        apply(new HistoryCommand.Enable(64 << 10, 0));
        for (int i = 0; i < 5_000; i++) {
            put("k" + i, 100);
            delete("k" + i);
            assertThat(machine.history().status().bytes()).isLessThanOrEqualTo(64 << 10);
        }
        assertThat(machine.history().status().bytes()).isGreaterThan(56 << 10);
        assertThat(historyRecords()).isLessThan(300);
    }

    @Test
    void changesExpireAfterTheAgeLimitAndNotBefore() {
        apply(new HistoryCommand.Enable(0, 60_000));
        long first = put("a", 1);
        long second = put("a", 2);
        for (int i = 0; i < 10; i++) {
            apply(new HistoryCommand.Trim((int) machine.history().millisBetweenTrims()));
            machine.reload();
        }
        assertThat(get("a", first)).isNotNull();
        assertThat(machine.history().status().oldestAgeMillis()).isEqualTo(60_000);

        apply(new HistoryCommand.Trim((int) machine.history().millisBetweenTrims()));

        assertThat(machine.history().status().oldestRevision()).isEqualTo(second);
        assertThat(get("a", second)).isNotNull();
        assertThat(historyRecords()).isZero();
    }

    @Test
    void historyShrinksInBoundedStepsAfterItsSizeLimitIsLowered() {
        apply(ENABLE);
        for (int i = 0; i < 100; i++) {
            put("a", 50_000);
        }
        apply(new HistoryCommand.Enable(1 << 20, 0));
        long before = machine.history().status().bytes();
        put("a", 50_000);
        assertThat(machine.history().status().bytes()).isBetween(before - 200_000, before);
        int trims = 0;
        for (; machine.history().hasChangesToDrop(); trims++) {
            apply(new HistoryCommand.Trim(0));
        }
        assertThat(trims).isGreaterThan(5);
        assertThat(machine.history().status().bytes()).isBetween(900_000L, 1L << 20);
    }

    @Test
    void beforeCommandVersion12ARangeDeleteTooLargeToRecordDiscardsEarlierHistory() {
        requireVersion(11);
        for (int i = 0; i < 20; i++) {
            put("k" + i, 1 << 20);
        }
        apply(ENABLE);
        ChangeReader reader = new ChangeReader(ring);
        ring.publish(20);
        reader.moveTo(ring.end());

        assertThat(apply(new Command.DeleteRange(ALL, 100))).isEqualTo(new Outcome.Deleted(21, 20, null));

        assertThat(read(20, page(null))).isEqualTo(new QueryResult.NoHistory(21, Reason.COMPACTED, 21));
        assertThat(machine.history().status().oldestRevision()).isEqualTo(21);
        assertThat(machine.history().status().bytes()).isLessThanOrEqualTo(History.ENTRY_BYTES_MAX);
        ring.publish(21);
        List<Boolean> known = new ArrayList<>();
        while (reader.next(ring.end())) {
            known.add(reader.change().previousKnown());
        }
        assertThat(known).hasSize(20).startsWith(true).endsWith(false);
        long next = put("k0", 1);
        put("k0", 2);
        assertThat(get("k0", 21)).isNull();
        assertThat(get("k0", next)).isNotNull();
    }

    /** Overwrites the key "config", then attaches 20 MiB to a lease. Returns the revision of the first value. */
    private long fillLease() {
        requireVersion(CommandVersions.UNRECORDED_VALUES);
        apply(ENABLE);
        apply(new HistoryCommand.Stamp(1));
        long good = put("config", 1);
        put("config", 2);
        lease = ((Outcome.Granted) apply(new LeaseCommand.Grant(10_000))).lease();
        for (int i = 10; i < 30; i++) {
            Command.Put put = new Command.Put(Key.of("k" + i), ByteBuffer.allocate(1 << 20), Precondition.NONE, false);
            apply(new Command.WithLease(lease, 0, put));
        }
        machine.reload();
        return good;
    }

    @ParameterizedTest
    @ValueSource(strings = {"revocation", "expiry", "range delete", "transaction", "low disk"})
    void largeWriteLosesOnlyItsOwnPreviousValues(String kind) {
        long good = fillLease();
        long before = machine.revision();
        KeyRange leased = KeyRange.ofPrefix(new byte[] {'k'});
        if (kind.equals("low disk")) {
            apply(new HistoryCommand.Freeze());
        }
        long ended = apply(
                        switch (kind) {
                            case "revocation" -> new LeaseCommand.Revoke(lease);
                            case "expiry" -> new LeaseCommand.Elapsed(20_000);
                            case "transaction" ->
                                new Command.Txn(
                                        List.of(), List.of(new TxnOperation.DeleteRange(leased, false)), List.of());
                            default -> new Command.DeleteRange(leased, 100);
                        })
                .revision();
        QueryResult compacted = new QueryResult.NoHistory(ended, Reason.COMPACTED, ended);

        assertThat(machine.history().status().oldestRevision()).isZero();
        assertThat(get("config", good)).extracting(KeyValue::version).isEqualTo(1L);
        assertThat(get("k10", before)).isNotNull();
        assertThat(read(before, new Query.Get(Key.of("k29")))).isEqualTo(compacted);
        assertThat(read(before, page(null))).isEqualTo(compacted);
        assertThat(read(before, new Query.Count(ALL, 100))).isEqualTo(new QueryResult.Count(before, 21, false));
        assertThat(changesAfter(before - 1)).isEqualTo(compacted);
        QueryResult changes = machine.query(new Query.Changes(before, 0, List.of(ALL), List.of(), 1 << 30, true));
        assertThat(((QueryResult.Changes) changes).items())
                .map(Change::previousKnown)
                .hasSize(20)
                .startsWith(true)
                .endsWith(false);
    }

    @Test
    void deletesOnALowDiskDoNotDisplaceOtherChanges() {
        long good = fillLease();
        for (int i = 10; i < 30; i++) {
            apply(new HistoryCommand.Freeze());
            delete("k" + i);
        }
        long last = machine.revision();
        put("config", 3);

        assertThat(machine.history().status().bytes()).isLessThan(History.FROZEN_SLACK_BYTES);
        assertThat(get("config", good)).isNotNull();
        assertThat(get("config", last)).isNotNull();
    }

    @Test
    void largeWriteDoesNotFillASmallHistory() {
        long good = fillLease();
        apply(new HistoryCommand.Enable(8 << 20, 0));
        apply(new LeaseCommand.Revoke(lease));

        assertThat(get("config", good)).isNotNull();
    }

    @Test
    void deleteThatASmallHistoryCannotRecordIsReported() {
        fillLease();
        Query tenKeys =
                new Query.DiscardsHistory(new Command.DeleteRange(KeyRange.ofPrefix(new byte[] {'k', '1'}), 100));
        long revision = machine.revision();
        assertThat(machine.query(tenKeys)).isEqualTo(new QueryResult.DiscardsHistory(revision, false, 16 << 20));

        apply(new HistoryCommand.Enable(16 << 20, 0));

        assertThat(machine.query(tenKeys)).isEqualTo(new QueryResult.DiscardsHistory(revision, true, 8 << 20));
    }

    @Test
    void etcdClientsAreAssumedBeforeCommandVersion12AndRecordedAfterwards() {
        apply(new HistoryCommand.AdvanceForEtcd());
        assertThat(state.get(Tables.ETCD_CLIENTS)).isNull();
        assertThat(machine.history().mayHaveServedEtcdClients()).isTrue();

        requireVersion(CommandVersions.ETCD_CLIENTS);
        assertThat(machine.history().mayHaveServedEtcdClients()).isFalse();
        apply(new HistoryCommand.AdvanceForEtcd());
        assertThat(machine.history().mayHaveServedEtcdClients()).isTrue();
    }

    @Test
    void restoreEndsTheRulesOfCommandVersion12() {
        fillLease();
        machine.resetForNewCluster(1_000, false, () -> {});

        assertThat(state.get(Tables.HISTORY_RULES)).isNull();
    }

    @Test
    void listingKeysDeletedInOneRevisionTakesLinearWork() {
        int keys = Command.DeleteRange.KEYS_MAX;
        for (int i = 0; i < keys; i++) {
            put("k" + i, 100);
        }
        apply(ENABLE);
        apply(new Command.DeleteRange(ALL, keys));
        long before = machine.work();

        assertThat(((QueryResult.Page) read(keys, page(null))).items()).hasSize(keys);
        assertThat(machine.work() - before).isLessThan(keys * 2_000L);
    }

    @Test
    void listAtAPastRevisionIsSplitIntoPagesWhenKeysHaveManyVersions() {
        apply(ENABLE);
        for (int i = 0; i < 10_000; i++) {
            put("k" + i % 200, 256);
        }
        List<KeyValue> items = new ArrayList<>();
        int pages = 0;
        for (byte[] after = null; pages == 0 || after != null; pages++) {
            Query query = new Query.At(200, page(after));
            QueryResult result = null;
            while (result == null) {
                result = machine.querySlice(query, 4 << 20);
            }
            QueryResult.Page page = (QueryResult.Page) ((QueryResult.At) result).result();
            items.addAll(page.items());
            after = page.last();
        }
        assertThat(pages).isGreaterThan(1);
        assertThat(items).hasSize(200).doesNotHaveDuplicates().allMatch(item -> item.version() == 1);
    }

    @Test
    void aRestoreClearsHistoryAndKeepsItsSettings() {
        apply(new HistoryCommand.Enable(1 << 20, 5_000));
        long old = put("a", 40_000);
        delete("a");
        put("b", 1);

        machine.resetForNewCluster(1_000, false, () -> {});

        assertThat(historyRecords()).isZero();
        assertThat(machine.stateHash()).isEqualTo(StateHash.of(state));
        assertThat(machine.history().status().bytesMax()).isEqualTo(1 << 20);
        assertThat(machine.history().status().ageMillisMax()).isEqualTo(5_000);
        assertThat(read(old, page(null))).isEqualTo(new QueryResult.NoHistory(1_000, Reason.COMPACTED, 1_000));
        delete("b");
        assertThat(get("b", 1_000)).isNotNull();
    }

    @Test
    void historicalReadsUseCurrentPermissionsAndOnlyOperatorsConfigureHistory() {
        apply(ENABLE);
        long revision = put("a", 1);
        byte[] hash = new byte[Credential.HASH_BYTES];
        apply(new AccessCommand.SetAuthEnabled(true, Credential.ofToken(hash.clone())));
        hash[0] = 1;
        Credential user = Credential.ofToken(hash);
        Role.Grant grant = new Role.Grant(new byte[] {'a'}, Role.Permission.READ.bit | Role.Permission.WATCH.bit);
        apply(new Command.Authenticated(
                Credential.SERVER,
                new AccessCommand.PutRole(new Role("r", List.of(grant), Role.ClusterPermission.BACKUP))));
        apply(new Command.Authenticated(Credential.SERVER, new AccessCommand.PutUser("u", List.of("r"))));
        apply(new Command.Authenticated(Credential.SERVER, new AccessCommand.PutToken(user, "u")));
        Key key = Key.of("a");
        List<Query> queries = List.of(
                new Query.At(revision, new Query.Get(key)),
                new Query.Versions(key, Query.At.NOW, 10, 1_000, false),
                new Query.Changes(0, 0, List.of(KeyRange.of(key)), List.of(), 1_000, true));

        assertThat(queries).noneMatch(query -> isDenied(user, query));
        assertThat(isDenied(user, new Query.At(revision, page(null)))).isTrue();
        assertThat(isDenied(Credential.ANONYMOUS, new Query.History())).isTrue();
        for (Command command : List.of(
                ENABLE, new HistoryCommand.Disable(), new HistoryCommand.Compact(1), new HistoryCommand.Trim(1))) {
            assertThat(apply(new Command.Authenticated(user, command))).isInstanceOf(Outcome.Denied.class);
        }
        assertThat(apply(new HistoryCommand.Disable())).isInstanceOf(Outcome.Denied.class);
        assertThat(apply(new HistoryCommand.Trim(1))).isInstanceOf(Outcome.HistoryChanged.class);

        apply(new Command.Authenticated(Credential.SERVER, new AccessCommand.PutUser("u", List.of())));
        assertThat(queries).allMatch(query -> isDenied(user, query));
    }

    private boolean isDenied(Credential caller, Query query) {
        return machine.query(new Query.Authenticated(caller, query)) instanceof QueryResult.Denied;
    }

    @Test
    void membershipEntryRequiringCommandVersion6AlsoEnablesVersion5Semantics() {
        machine.applyMembership(1, ByteBuffer.allocate(0), CommandVersions.HISTORY);

        assertThat(state.get(Tables.CORRECTED_RULES)).isNotNull();
    }

    @Test
    void freezeCommandCapsTheHistorySizeUntilTheNextPut() {
        for (int i = 0; i < 30; i++) {
            put("k" + i, 500_000);
        }
        apply(ENABLE);
        long deleted = 0;
        for (int i = 0; i < 20; i++) {
            apply(new HistoryCommand.Freeze());
            machine.reload();
            deleted = delete("k" + i);
            assertThat(machine.history().status().bytes()).isLessThanOrEqualTo(History.FROZEN_SLACK_BYTES);
        }
        assertThat(get("k15", deleted - 5))
                .as("recent deletes are still recorded")
                .isNotNull();

        long oldest = machine.history().status().oldestRevision();
        put("a", 1);
        for (int i = 20; i < 30; i++) {
            delete("k" + i);
        }
        assertThat(machine.history().status().oldestRevision()).isEqualTo(oldest);
    }

    @Test
    void advanceForEtcdAddsAnEmptyRevisionOnlyIfTheCurrentRevisionCannotBeWatched() {
        long written = put("a", 1);
        for (int i = 0; i < 2; i++) {
            assertThat(apply(new HistoryCommand.AdvanceForEtcd()).revision()).isEqualTo(written + 1);
        }
        assertThat(changesAfter(written)).isEqualTo(new QueryResult.Changes(written + 1, List.of(), written + 1, 0));
        assertThat(changesAfter(written - 1)).isInstanceOf(QueryResult.NoHistory.class);
    }

    @Test
    void firstRevisionAfterARestoreIsWatchableOnlyIfRevisionsWereSkipped() {
        apply(ENABLE);
        put("a", 1);
        machine.resetForNewCluster(1_000, true, () -> {});
        assertThat(changesAfter(999)).isEqualTo(new QueryResult.Changes(1_000, List.of(), 1_000, 0));
        assertThat(changesAfter(998)).isInstanceOf(QueryResult.NoHistory.class);
        assertThat(machine.history().status().oldestRevision()).isEqualTo(1_000);

        machine.resetForNewCluster(2_000, false, () -> {});
        assertThat(changesAfter(1_999)).isInstanceOf(QueryResult.NoHistory.class);
    }

    private QueryResult changesAfter(long revision) {
        return machine.query(new Query.Changes(revision, 0, List.of(ALL), List.of(), 1_000, false));
    }

    @Test
    void historicalReadCostIsNotProportionalToTransactionSize() {
        apply(ENABLE);
        assertThat(workOfPastRead(128)).isLessThan(3 * workOfPastRead(8));
    }

    private long workOfPastRead(int putsPerTransaction) {
        long first = 0;
        for (int round = 0; round < 10; round++) {
            for (int from = 0; from < 128; from += putsPerTransaction) {
                List<TxnOperation> puts = new ArrayList<>();
                for (int i = from; i < from + putsPerTransaction; i++) {
                    puts.add(new TxnOperation.Put(Key.of("k" + (100 + i)), ByteBuffer.allocate(2_000), 0));
                }
                apply(new Command.Txn(List.of(), puts, List.of()));
            }
            first = round == 0 ? machine.revision() : first;
        }
        long before = machine.work();
        long revision = first;
        assertThat(((QueryResult.Page) read(revision, page(null))).items())
                .hasSize(128)
                .allMatch(item ->
                        item.modRevision() <= revision && item.modRevision() > revision - 128 / putsPerTransaction);
        return machine.work() - before;
    }

    private void requireVersion(int commandVersion) {
        machine.applyMembership(machine.lastApplied() + 1, ByteBuffer.allocate(1), commandVersion);
    }

    /** Returns the size of the blocks and tombstones, with the copy of each key in the sorted key list. */
    private long storedBytes() {
        long[] bytes = {0};
        state.scan(Tables.historyBlocksFrom(), Tables.historyTo(), false, (key, value) -> {
            bytes[0] += key[0] == Tables.HISTORY_OVERHEAD[0] ? 0 : 2L * key.length + value.length;
            return true;
        });
        return bytes[0];
    }

    private void createAndDeleteLongKeys(int from, int to) {
        for (int i = from; i < to; i++) {
            put(i + "k".repeat(1_000), 1);
            delete(i + "k".repeat(1_000));
        }
    }

    @Test
    void sizeLimitIncludesTombstonesFromCommandVersion8() {
        requireVersion(7);
        apply(new HistoryCommand.Enable(1 << 20, 0));
        createAndDeleteLongKeys(0, 1_000);
        assertThat(storedBytes()).as("before command version 8").isGreaterThan(1_900_000);

        requireVersion(8);
        createAndDeleteLongKeys(1_000, 2_000);

        assertThat(storedBytes()).isBetween(700_000L, machine.history().status().bytes());
        assertThat(machine.history().status().bytes()).isLessThanOrEqualTo(1 << 20);
    }

    @Test
    void overheadSurvivesReloadsAndReturnsToZero() {
        Random random = new Random(1);
        for (int i = 0; i < 4_000; i++) {
            String key = "k".repeat(1 + random.nextInt(100));
            switch (random.nextInt(40)) {
                case 0 -> requireVersion(i < 1_000 ? 7 : 8);
                case 1 -> apply(new HistoryCommand.Disable());
                case 2, 3, 4, 5 -> apply(new HistoryCommand.Enable(16 << 10, 0));
                case 6 -> apply(new HistoryCommand.Stamp(1 + i));
                default ->
                    assertThat(random.nextBoolean() ? put(key, 1) : delete(key)).isEqualTo(machine.revision());
            }
            assertThat(new KvStateMachine(state).history().status())
                    .isEqualTo(machine.history().status());
        }
        apply(new HistoryCommand.Disable());

        assertThat(storedBytes()).isZero();
        assertThat(machine.history().status().bytes()).isZero();
    }

    @Test
    void resetFlushesInSlicesAndCanBeRepeatedAfterEach() {
        requireVersion(8);
        apply(ENABLE);
        apply(new HistoryCommand.Stamp(1));
        put("kept", 1);
        int keysPerSlice = BulkRemoval.SLICE_BYTES / 4_000;
        for (int i = 0; i < 2 * keysPerSlice; i++) {
            String key = i + "k".repeat(4_000);
            put(key, 1);
            delete(key);
            apply(new Command.WithLease(
                    0, 60_000, new Command.Put(Key.of("ttl" + key), ByteBuffer.allocate(1), Precondition.NONE, false)));
        }
        apply(new HistoryCommand.Trim(0));
        List<MemoryState> flushed = new ArrayList<>();

        machine.resetForNewCluster(100_000, true, () -> {
            state.checkpoint();
            flushed.add(state.crash());
        });

        assertThat(machine.history().status().bytes()).isZero();
        assertThat(storedBytes()).isZero();
        int keys = 1 + 2 * keysPerSlice;
        assertThat(machine.query(new Query.Count(ALL, 10_000)))
                .isEqualTo(new QueryResult.Count(100_000 + keys, keys, false));
        assertThat(flushed).hasSize(6).allSatisfy(crashed -> {
            KvStateMachine repeated = new KvStateMachine(crashed);
            repeated.resetForNewCluster(100_000, true, () -> {});
            assertThat(repeated.stateHash()).isEqualTo(StateHash.of(state));
        });
    }
}
