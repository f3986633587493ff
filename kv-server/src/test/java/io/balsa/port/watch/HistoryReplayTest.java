package io.balsa.port.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.RandomInputs;
import io.balsa.fuzz.Randomized;
import io.balsa.kv.AccessCommand;
import io.balsa.kv.Change;
import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import io.balsa.node.Consistency;
import io.balsa.node.DelegatingNode;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.port.admission.auth.Tokens;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Watches that move between a tiny change log and the stored history of a real state machine. */
class HistoryReplayTest {
    private static final byte[] ALL = new byte[0];

    /** One server, whose tasks run when the test says so. */
    private static final class Store {
        final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        final List<Map<Key, KeyValue>> keysAt = new ArrayList<>(List.of(Map.of()));
        final Watches watches;
        final KvStateMachine machine;
        final WatchLoop loop;
        long nowMillis;
        int historyReads;
        boolean isBusy;

        Store(long logBytes, long historyBytes) {
            watches = new Watches(logBytes, 300, () -> nowMillis);
            machine = new KvStateMachine(new MemoryState(), watches.log());
            loop = watches.on(tasks::add, new DelegatingNode(new MachineNode(machine, tasks::add)) {
                @Override
                public void read(Query query, Consistency consistency, long timeout, Consumer<ReadResult> reply) {
                    historyReads += query.readsHistory() ? 1 : 0;
                    if (isBusy && query.readsHistory()) {
                        reply.accept(new ReadResult.Refused(Refusal.BUSY, null, 1));
                    } else {
                        super.read(query, consistency, timeout, reply);
                    }
                }
            });
            apply(new HistoryCommand.Enable(historyBytes, 0));
        }

        void apply(Command command) {
            machine.apply(machine.lastApplied() + 1, CommandCodec.encode(command));
            if (machine.revision() == keysAt.size()) {
                QueryResult.Page page = (QueryResult.Page) machine.query(
                        new Query.Page(KeyRange.ofPrefix(ALL), null, 10_000, Long.MAX_VALUE, false, false, null, 0));
                Map<Key, KeyValue> keys = new TreeMap<>();
                page.items().forEach(item -> keys.put(item.key(), item));
                keysAt.add(keys);
            }
            watches.stateAdvanced(machine.revision());
        }

        /** Writes {@code count} keys in one revision. */
        void put(String prefix, int count, int valueBytes) {
            List<TxnOperation> puts = IntStream.range(0, count)
                    .<TxnOperation>mapToObj(
                            i -> new TxnOperation.Put(Key.of(prefix + i), ByteBuffer.allocate(valueBytes), 0))
                    .toList();
            apply(new Command.Txn(List.of(), puts, List.of()));
        }

        void overwriteLog() {
            long revision = machine.revision();
            while (watches.oldestRevision() <= revision + 1) {
                put("other/", 1, 20_000);
            }
        }

        void runAll() {
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }

        void tick(long millis) {
            nowMillis += millis;
            loop.tick();
            runAll();
        }
    }

    /** Adds previous values and a hook to the checks of {@link CheckedWatcher}. */
    private static final class Client implements Watcher {
        final Store store;
        final CheckedWatcher judge;
        final Watch watch;
        final List<Long> progress = new ArrayList<>();
        Runnable afterChange = () -> {};
        long oldest;

        Client(Store store, String prefix, long from, boolean initial, int credit) {
            Selection selection = new Selection(List.of(), List.of(prefix.getBytes(StandardCharsets.UTF_8)));
            this.store = store;
            judge = new CheckedWatcher(selection, from, initial, revision -> store.keysAt.get((int) revision));
            judge.credit(credit);
            watch = Objects.requireNonNull(store.loop.watch(selection, from, initial, this));
            watch.start(-1);
        }

        void take(int changes) {
            judge.credit(changes);
            watch.proceed();
        }

        @Override
        public boolean isReady() {
            return judge.isReady();
        }

        @Override
        public boolean wantsPrevious() {
            return true;
        }

        @Override
        public void changed(WatchEvent event, boolean more) {
            Change change = event.change();
            if (judge.position() >= 0) {
                assertThat(change.previousKnown()).isTrue();
                assertThat(change.previous())
                        .isEqualTo(store.keysAt.get((int) change.revision() - 1).get(change.key()));
            }
            judge.changed(event, more);
            afterChange.run();
        }

        @Override
        public void progress(long revision) {
            progress.add(revision);
            judge.progress(revision);
        }

        @Override
        public void compacted(long oldestRevision) {
            oldest = oldestRevision;
            judge.compacted(oldestRevision);
        }

        @Override
        public void leaderless() {
            judge.leaderless();
        }

        @Override
        public void denied() {
            judge.denied();
        }
    }

    private final Store store = new Store(16 << 10, 0);

    private Client watch(long from, int credit) {
        Client client = new Client(store, "a/", from, false, credit);
        store.runAll();
        return client;
    }

    @Test
    void watchFromBeforeTheChangeLogReplaysHistoryAndThenGetsLiveEvents() {
        store.put("a/", 3, 10);
        store.put("a/", 2, 10);
        store.overwriteLog();
        Client client = watch(1, Integer.MAX_VALUE);
        assertThat(client.judge.events()).isEqualTo(5);
        assertThat(client.progress).containsExactly(store.machine.revision());
        int reads = store.historyReads;
        store.put("a/", 1, 10);
        store.runAll();
        assertThat(client.judge.events()).isEqualTo(6);
        assertThat(store.historyReads).isEqualTo(reads);
    }

    @Test
    void watchStalledMidRevisionResumesFromHistoryWithoutLosingEvents() {
        Client client = watch(-1, 4);
        store.put("a/", 10, 10);
        store.runAll();
        store.overwriteLog();
        client.take(Integer.MAX_VALUE);
        store.runAll();
        assertThat(client.judge.events()).isEqualTo(10);
        assertThat(client.judge.compactions()).isZero();
    }

    /** The Raft thread can overwrite the log while an event loop is in the middle of reading it. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void watchGetsNoDuplicateEventsWhenTheChangeBufferIsOverwrittenMidRead(boolean live) {
        Client client = watch(-1, live ? Integer.MAX_VALUE : 0);
        client.afterChange = () -> {
            client.afterChange = () -> {};
            store.overwriteLog();
        };
        store.put("a/", 20, 20_000);
        store.runAll();
        client.take(Integer.MAX_VALUE);
        store.runAll();
        assertThat(store.historyReads).isPositive();
        assertThat(client.judge.events()).isEqualTo(20);
        assertThat(client.judge.compactions()).isZero();
    }

    @Test
    void aSlowClientDoesNotMakeTheServerReadALargeRevisionAgainAndAgain() {
        store.put("a/", 100, 14_000);
        store.overwriteLog();
        Client client = watch(1, 0);
        for (int i = 0; i < 100; i++) {
            client.take(1);
            store.runAll();
            assertThat(client.watch.held).isNull();
        }
        assertThat(client.judge.position()).isPositive();
        assertThat(store.historyReads).isLessThan(400);
    }

    @Test
    void watchReplayingMvccHistoryIsDeniedWhenItLosesPermission() {
        store.put("a/", 1, 10);
        store.overwriteLog();
        Client client = new Client(store, "a/", 1, false, Integer.MAX_VALUE);
        while (store.historyReads == 0) {
            store.tasks.remove().run();
        }
        store.apply(new AccessCommand.SetAuthEnabled(true, Tokens.credential(Tokens.generate())));
        store.runAll();
        assertThat(client.judge.isDenied()).isTrue();
        assertThat(client.judge.events()).isZero();
    }

    @Test
    void stalledMvccHistoryReplayStillSendsWatchProgressNotifications() {
        store.put("a/", 1, 10);
        store.put("a/", 1, 10);
        store.overwriteLog();
        store.isBusy = true;
        Client client = watch(2, Integer.MAX_VALUE);
        store.tick(2L * WatchLoop.PROGRESS_INTERVAL_MILLIS);
        assertThat(client.progress).containsExactly(1L);
        store.isBusy = false;
        store.tick(WatchLoop.TICK_MILLIS);
        assertThat(client.progress).containsExactly(1L, store.machine.revision());
        assertThat(client.judge.events()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void watchCanStartAtTheCompactionRevisionButNotEarlier(boolean stillInLog) {
        for (int i = 0; i < 5; i++) {
            store.put("a/", 1, 10);
        }
        if (!stillInLog) {
            store.overwriteLog();
        }
        store.apply(new HistoryCommand.Compact(3));
        Client tooOld = watch(2, Integer.MAX_VALUE);
        assertThat(tooOld.oldest).isEqualTo(3);
        assertThat(tooOld.judge.events()).isZero();
        assertThat(watch(3, Integer.MAX_VALUE).judge.events()).isEqualTo(3);
    }

    @Test
    void changeLogServesRevisionsFromBeforeHistoryWasEnabled() {
        store.apply(new HistoryCommand.Disable());
        store.put("b/", 1, 10);
        store.put("b/", 1, 10);
        store.apply(new HistoryCommand.Enable(0, 0));
        store.put("a/", 1, 10);
        assertThat(watch(1, Integer.MAX_VALUE).judge.compactions()).isZero();
        store.overwriteLog();
        assertThat(watch(1, Integer.MAX_VALUE).oldest).isEqualTo(3);
        assertThat(watch(3, Integer.MAX_VALUE).judge.events()).isEqualTo(1);
    }

    /** Clients stall at any point of revisions that span pages. With enough history, none loses its position. */
    @ParameterizedTest
    @Randomized
    @ValueSource(longs = {0, 300 << 10})
    void randomWatchersGetEachChangeOnceAndLoseEventsOnlyIfMvccHistoryIsSizeLimited(long historyBytes) {
        long seed = RandomInputs.seed();
        System.out.println("HistoryReplayTest: -Dbalsa.seed=" + seed);
        Random random = new Random(seed);
        int losses = 0;
        for (int round = 0; round < Integer.getInteger("balsa.rounds", 20); round++) {
            losses += run(new Store(1 << (10 + random.nextInt(10)), historyBytes), random);
        }
        assertThat(losses > 0).as("%d losses", losses).isEqualTo(historyBytes != 0);
    }

    private static int run(Store store, Random random) {
        List<Client> clients = new ArrayList<>();
        for (int step = 0; step < 600; step++) {
            String prefix = "ab".charAt(random.nextInt(2)) + "/";
            int choice = random.nextInt(30);
            if (choice == 0 && clients.size() < 8) {
                long from = random.nextInt((int) store.machine.revision() + 3) - 1L;
                clients.add(new Client(store, random.nextBoolean() ? prefix : "", from, random.nextBoolean(), 5));
            } else if (choice < 3) {
                store.put(prefix, 1 + random.nextInt(8), random.nextInt(random.nextInt(4) == 0 ? 20_000 : 100));
            } else if (choice == 3) {
                store.apply(new Command.DeleteRange(KeyRange.ofPrefix(prefix.getBytes(StandardCharsets.UTF_8)), 100));
            } else if (choice == 4) {
                store.isBusy = random.nextInt(4) == 0;
                store.nowMillis += random.nextInt(5_000);
                store.loop.tick();
            } else if (choice < 10 && !clients.isEmpty()) {
                clients.get(random.nextInt(clients.size())).take(random.nextInt(10));
            } else if (!store.tasks.isEmpty()) {
                store.tasks.remove().run();
            }
        }
        store.isBusy = false;
        clients.forEach(client -> client.take(Integer.MAX_VALUE));
        for (int i = 0; i < 3; i++) {
            store.tick(2L * WatchLoop.PROGRESS_INTERVAL_MILLIS);
        }
        assertThat(clients).allMatch(client -> client.judge.position() == store.machine.revision());
        return clients.stream().mapToInt(client -> client.judge.compactions()).sum();
    }
}
