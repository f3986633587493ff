package io.balsa.port.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.RandomInputs;
import io.balsa.fuzz.Randomized;
import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.MemoryState;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.machine.KvStateMachine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Watches on one thread, in front of a real state machine. */
class WatchLoopTest {
    private static final byte[] ALL = new byte[0];
    private static final long LEADERLESS_MILLIS = 300;

    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final List<Map<Key, KeyValue>> keysAt = new ArrayList<>(List.of(new TreeMap<>()));
    private long nowMillis;
    private Watches watches = new Watches(16 << 10, LEADERLESS_MILLIS, () -> nowMillis);
    private MemoryState state = new MemoryState();
    private KvStateMachine machine = new KvStateMachine(state, watches.log());
    private MachineNode node = new MachineNode(machine, tasks::add);
    private WatchLoop loop = watches.on(tasks::add, node);
    private long index;

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private void apply(Command command) {
        machine.apply(++index, CommandCodec.encode(command));
        if (machine.revision() == keysAt.size()) {
            QueryResult.Page page = (QueryResult.Page) machine.query(
                    new Query.Page(KeyRange.ofPrefix(ALL), null, 10_000, Long.MAX_VALUE, false, false, null, 0));
            Map<Key, KeyValue> keys = new TreeMap<>();
            page.items().forEach(item -> keys.put(item.key(), item));
            keysAt.add(keys);
        }
    }

    private void put(String key, String value) {
        apply(new Command.Put(Key.of(key), ByteBuffer.wrap(utf8(value)), Precondition.NONE, false));
        watches.stateAdvanced(machine.revision());
    }

    private void deleteAll(String prefix) {
        apply(new Command.DeleteRange(KeyRange.ofPrefix(utf8(prefix)), Command.DeleteRange.KEYS_MAX));
        watches.stateAdvanced(machine.revision());
    }

    private void runAll() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    private void tickFor(long millis) {
        for (long until = nowMillis + millis; nowMillis < until; ) {
            nowMillis += WatchLoop.TICK_MILLIS;
            loop.tick();
            runAll();
        }
    }

    private static Selection prefix(String prefix) {
        return new Selection(List.of(), List.of(utf8(prefix)));
    }

    private Watch open(CheckedWatcher watcher, Selection selection, long from, boolean initial) {
        Watch watch = Objects.requireNonNull(loop.watch(selection, from, initial, watcher));
        watch.start(-1);
        runAll();
        return watch;
    }

    private CheckedWatcher watch(Selection selection, long from, boolean initial) {
        CheckedWatcher watcher = watcher(selection, from, initial);
        watcher.credit(Integer.MAX_VALUE);
        open(watcher, selection, from, initial);
        return watcher;
    }

    private CheckedWatcher watcher(Selection selection, long from, boolean initial) {
        return new CheckedWatcher(selection, from, initial, revision -> keysAt.get((int) revision));
    }

    @Test
    void watchHonorsItsStartRevisionAndInitialKeysOptions() {
        put("a/1", "x");
        put("a/2", "x");
        CheckedWatcher now = watch(prefix("a/"), -1, false);
        CheckedWatcher second = watch(prefix("a/"), 2, false);
        CheckedWatcher present = watch(prefix("a/"), -1, true);
        assertThat(List.of(now.events(), second.events(), present.events())).containsExactly(0, 1, 2);
        put("a/3", "x");
        put("b", "x");
        runAll();
        assertThat(List.of(now.events(), second.events(), present.events())).containsExactly(1, 2, 3);
        assertThat(List.of(now.position(), second.position(), present.position()))
                .containsExactly(3L, 3L, 3L);
        tickFor(WatchLoop.PROGRESS_INTERVAL_MILLIS * 6 / 5 + WatchLoop.TICK_MILLIS);
        assertThat(List.of(now.position(), second.position(), present.position()))
                .containsExactly(4L, 4L, 4L);
    }

    @Test
    void watchWithAnEmptyInitialListingReceivesAConcurrentPut() {
        CheckedWatcher watcher = watcher(prefix(""), -1, true);
        watcher.credit(1);
        Watch watch = Objects.requireNonNull(loop.watch(prefix(""), -1, true, watcher));
        watch.start(-1);
        while (watch.phase != Watch.Phase.CATCHING_UP) {
            tasks.remove().run();
        }
        put("a", "x");
        runAll();
        assertThat(watcher.position()).isEqualTo(1);
    }

    @Test
    void keyMatchedBySeveralSelectorsIsDeliveredOnce() {
        List<byte[]> keys = new ArrayList<>();
        for (int i = 0; i < 13; i++) {
            keys.add(utf8("a/" + i));
        }
        put("a/1", "x");
        CheckedWatcher watcher = watch(new Selection(keys, List.of(utf8("a/"), utf8("a/1"), utf8("b"))), -1, true);
        assertThat(watcher.events()).isEqualTo(1);
        put("a/1", "y");
        deleteAll("a/");
        runAll();
        assertThat(watcher.events()).isEqualTo(3);
        assertThat(watcher.position()).isEqualTo(3);
    }

    @Test
    void serverBuffersNoEventsForAStalledWatcherWhichCatchesUpLater() {
        CheckedWatcher slow = watcher(prefix(""), -1, false);
        Watch watch = open(slow, prefix(""), -1, false);
        CheckedWatcher other = watch(prefix(""), -1, false);
        for (int i = 0; i < 50; i++) {
            put("key " + i, "x");
        }
        deleteAll("key 1");
        runAll();
        assertThat(watch.held).isNull();
        assertThat(slow.events()).isZero();
        assertThat(other.position()).isEqualTo(51);
        tickFor(WatchLoop.TICK_MILLIS);
        assertThat(watches.behind()).isEqualTo(1);
        slow.credit(53); // Ends amid the last revision.
        watch.proceed();
        runAll();
        assertThat(slow.position()).isEqualTo(50);
        assertThat(watch.revision()).isNegative();
        slow.credit(Integer.MAX_VALUE);
        watch.proceed();
        runAll();
        assertThat(slow.position()).isEqualTo(51);
        assertThat(slow.compactions()).isZero();
        tickFor(WatchLoop.TICK_MILLIS);
        assertThat(watches.behind()).isZero();
    }

    @Test
    void watcherBehindTheOldestRetainedRevisionIsNotifiedOfLostEvents() {
        put("a", "x");
        CheckedWatcher slow = watcher(prefix(""), -1, true);
        Watch watch = open(slow, prefix(""), -1, true);
        slow.credit(0);
        for (int i = 0; i < 2_000; i++) {
            put("key " + i % 9, "some value");
        }
        runAll();
        assertThat(watches.oldestRevision()).isGreaterThan(1_000);
        slow.credit(Integer.MAX_VALUE);
        watch.proceed();
        runAll();
        assertThat(slow.compactions()).isEqualTo(1);
        assertThat(slow.position()).isEqualTo(machine.revision());
        assertThat(watch(prefix(""), 3, false).compactions()).isEqualTo(1);
        assertThat(watch(prefix(""), watches.oldestRevision(), false).compactions())
                .isZero();
    }

    @Test
    void watchFromAFutureRevisionIsNotifiedOfLostEvents() {
        put("a", "x");
        assertThat(watch(prefix(""), 2, false).compactions()).isZero();
        CheckedWatcher foreign = watch(prefix(""), 1_000, false);
        assertThat(foreign.compactions()).isEqualTo(1);
        assertThat(foreign.position()).isEqualTo(1);
    }

    @Test
    void missingLeaderIsReportedToExistingAndNewWatches() {
        CheckedWatcher before = watch(prefix(""), -1, false);
        node.setHasLeader(false);
        tickFor(LEADERLESS_MILLIS - WatchLoop.TICK_MILLIS);
        assertThat(before.isLeaderless()).as("a change of leader is not seen").isFalse();
        tickFor(2 * WatchLoop.TICK_MILLIS);
        assertThat(before.isLeaderless()).isTrue();
        CheckedWatcher since = watch(prefix(""), -1, false);
        tickFor(WatchLoop.TICK_MILLIS);
        assertThat(since.isLeaderless()).isTrue();
        assertThat(since.position()).isNegative();
        node.setHasLeader(true);
        put("a", "x");
        tickFor(2 * WatchLoop.TICK_MILLIS);
        assertThat(before.isLeaderless() || since.isLeaderless()).isFalse();
        assertThat(List.of(before.position(), since.position())).containsExactly(1L, 1L);
    }

    @Test
    void firstWatchOnALongLeaderlessServerGetsANoLeaderEventWithinOneTick() {
        node.setHasLeader(false);
        tickFor(2 * LEADERLESS_MILLIS);
        CheckedWatcher first = watch(prefix(""), -1, false);
        tickFor(WatchLoop.TICK_MILLIS);
        assertThat(first.isLeaderless()).isTrue();
    }

    @Test
    void watchGetsANoLeaderEventWhileItsInitialReadFailsAndStartsOnceItSucceeds() {
        node.setLeaderReachable(false);
        CheckedWatcher watcher = watch(prefix(""), -1, false);
        assertThat(watcher.isLeaderless()).isTrue();
        node.setLeaderReachable(true);
        tickFor(WatchLoop.TICK_MILLIS);
        assertThat(watcher.isLeaderless()).isFalse();
        assertThat(watcher.position()).isZero();
    }

    @Test
    void concurrentlyOpenedWatchesShareOneReadOfTheStartRevision() {
        List<CheckedWatcher> watchers = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            CheckedWatcher watcher = watcher(prefix(""), -1, false);
            watcher.credit(1);
            Objects.requireNonNull(loop.watch(prefix(""), -1, false, watcher)).start(-1);
            watchers.add(watcher);
        }
        assertThat(tasks).as("a read, for the first one").hasSize(1);
        runAll();
        assertThat(watchers).allMatch(watcher -> watcher.position() == 0);
        assertThat(watches.size()).isEqualTo(100);
    }

    @Test
    void smallListingsShareTheirTripsToTheRaftThread() {
        put("a/1", "x");

        assertThat(passesToList(1_000)).isLessThan(50);
    }

    @Test
    void largeListingsAreReadTwoAtATimeAlsoAfterSmallOnes() {
        put("a/1", "x");
        var _ = passesToList(1_000);
        put("a/1", "x".repeat(9_000));

        assertThat(passesToList(1_000)).isGreaterThan(900);
    }

    @Test
    void pagesCountAsQueuedUntilTheyAreDelivered() {
        put("a/1", "x".repeat(9_000));
        CheckedWatcher watcher = watcher(prefix("a/"), -1, true);
        watcher.credit(Integer.MAX_VALUE);
        Objects.requireNonNull(loop.watch(prefix("a/"), -1, true, watcher)).start(-1);

        long bytesMax = 0;
        while (!tasks.isEmpty()) {
            tasks.remove().run();
            bytesMax = Math.max(bytesMax, watches.queuedBytes());
        }

        assertThat(bytesMax).isBetween(9_000L, 10_000L);
        assertThat(watches.queuedBytes()).isZero();
    }

    /** Starts watches with a listing of one key. A pass runs the queued tasks, and a read takes two. */
    private int passesToList(int count) {
        List<CheckedWatcher> watchers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            CheckedWatcher watcher = watcher(prefix("a/"), -1, true);
            watcher.credit(Integer.MAX_VALUE);
            Objects.requireNonNull(loop.watch(prefix("a/"), -1, true, watcher)).start(-1);
            watchers.add(watcher);
        }
        int passes = 0;
        for (; !tasks.isEmpty(); passes++) {
            for (int queued = tasks.size(); queued > 0; queued--) {
                tasks.remove().run();
            }
        }
        assertThat(watchers).allMatch(watcher -> watcher.events() == 1);
        return passes;
    }

    @Test
    void numberOfWatchesIsLimited() {
        List<@Nullable Watch> all = new ArrayList<>();
        for (int i = 0; i <= Watches.WATCHES_MAX; i++) {
            all.add(loop.watch(prefix(""), -1, false, watcher(prefix(""), -1, false)));
        }
        assertThat(all.get(Watches.WATCHES_MAX - 1)).isNotNull();
        assertThat(all.get(Watches.WATCHES_MAX)).isNull();
        Watch first = Objects.requireNonNull(all.get(0));
        first.close();
        first.close();
        assertThat(watches.size()).isEqualTo(Watches.WATCHES_MAX - 1);
        assertThat(loop.watch(prefix(""), -1, false, watcher(prefix(""), -1, false)))
                .isNotNull();
    }

    @Test
    void watchOfALongPrefixCountsAsSeveral() {
        Selection longest = prefix("k".repeat(4_096));
        List<Watch> all = new ArrayList<>();
        for (int i = 0; i < Watches.WATCHES_MAX / 5; i++) {
            all.add(Objects.requireNonNull(loop.watch(longest, -1, false, watcher(longest, -1, false))));
        }
        assertThat(loop.watch(longest, -1, false, watcher(longest, -1, false))).isNull();
        all.get(0).close();
        assertThat(loop.watch(longest, -1, false, watcher(longest, -1, false))).isNotNull();
    }

    /** Whatever comes in whatever order: each client is told what the log says, and in the end all of it. */
    @Test
    @Randomized
    void randomWatchesDeliverExactlyTheLoggedChanges() {
        long seed = RandomInputs.seed();
        System.out.println("WatchLoopTest: -Dbalsa.seed=" + seed);
        Random random = new Random(seed);
        int losses = 0;
        for (int round = 0; round < RandomInputs.count(40, 150); round++) {
            losses += new Storm(new Random(random.nextLong())).run();
        }
        assertThat(losses).as("watches that lost their place").isBetween(50, 20_000);
    }

    /** Clients that come, go, stall and come back, on another server's loop of watches each time. */
    private final class Storm {
        private record Client(CheckedWatcher watcher, Selection selection, Watch watch) {}

        private final Random random;
        private final List<Client> clients = new ArrayList<>();

        Storm(Random random) {
            this.random = random;
            tasks.clear();
            keysAt.clear();
            keysAt.add(new TreeMap<>());
            index = 0;
            state = new MemoryState();
            watches = new Watches(1 << (10 + random.nextInt(6)), LEADERLESS_MILLIS, () -> nowMillis);
            machine = new KvStateMachine(state, watches.log());
            node = new MachineNode(machine, tasks::add);
            loop = watches.on(tasks::add, node);
        }

        int run() {
            for (int step = 0; step < 1_500; step++) {
                step();
            }
            node.setHasLeader(true);
            clients.forEach(client -> client.watcher.credit(Integer.MAX_VALUE));
            clients.forEach(client -> client.watch.proceed());
            tickFor(3L * WatchLoop.PROGRESS_INTERVAL_MILLIS);
            int losses = 0;
            for (Client client : clients) {
                assertThat(client.watcher.position()).isEqualTo(machine.revision());
                losses += client.watcher.compactions();
            }
            return losses;
        }

        private void step() {
            switch (random.nextInt(12)) {
                case 0 -> come();
                case 1 -> comeBack();
                case 2, 3 -> takeMore();
                case 4 -> {
                    nowMillis += random.nextInt(200);
                    loop.tick();
                }
                case 5 -> node.setHasLeader(random.nextInt(4) > 0);
                case 6, 7, 8 -> change();
                default -> {
                    if (!tasks.isEmpty()) {
                        tasks.remove().run();
                    }
                }
            }
        }

        private String key() {
            return "abc".charAt(random.nextInt(3)) + "/" + random.nextInt(4);
        }

        private void change() {
            int commands = 1 + random.nextInt(3);
            for (int i = 0; i < commands; i++) {
                if (random.nextInt(5) == 0) {
                    apply(new Command.DeleteRange(
                            KeyRange.ofPrefix(utf8(key().substring(0, random.nextInt(3)))),
                            Command.DeleteRange.KEYS_MAX));
                } else {
                    byte[] value = new byte[random.nextInt(random.nextInt(20) == 0 ? 3_000 : 30)];
                    apply(new Command.Put(Key.of(key()), ByteBuffer.wrap(value), Precondition.NONE, false));
                }
            }
            watches.stateAdvanced(machine.revision());
        }

        private void come() {
            if (clients.size() < 12) {
                List<byte[]> keys = new ArrayList<>();
                List<byte[]> prefixes = new ArrayList<>();
                for (int i = 0; i <= random.nextInt(4); i++) {
                    if (random.nextBoolean()) {
                        keys.add(utf8(key()));
                    } else {
                        prefixes.add(utf8(key().substring(0, random.nextInt(3))));
                    }
                }
                prefixes.add(utf8(key()));
                long from = random.nextInt(3) > 0 ? -1 : random.nextInt((int) machine.revision() + 2);
                begin(new Selection(keys, prefixes), from);
            }
        }

        private void begin(Selection selection, long from) {
            boolean initial = random.nextBoolean();
            CheckedWatcher watcher = watcher(selection, from, initial);
            watcher.credit(random.nextInt(20));
            Watch watch = Objects.requireNonNull(loop.watch(selection, from, initial, watcher));
            watch.start(-1);
            clients.add(new Client(watcher, selection, watch));
        }

        /** Cut off, and on from where it was. */
        private void comeBack() {
            if (!clients.isEmpty()) {
                Client client = clients.remove(random.nextInt(clients.size()));
                client.watch.close();
                begin(client.selection, client.watcher.position() < 0 ? -1 : client.watcher.position() + 1);
            }
        }

        private void takeMore() {
            if (!clients.isEmpty()) {
                Client client = clients.get(random.nextInt(clients.size()));
                client.watcher.credit(random.nextInt(30));
                client.watch.proceed();
            }
        }
    }

    @Test
    void shortWaitEndsOnlyAfterTheInitialReadAndThePastChanges() {
        put("a/1", "x");
        List<String> seen = poll(10);
        while (!tasks.isEmpty()) { // Each step takes longer than the wait.
            nowMillis += WatchLoop.TICK_MILLIS;
            loop.tick();
            tasks.remove().run();
        }
        assertThat(seen).containsExactly("changed");
        tickFor(WatchLoop.TICK_MILLIS);
        assertThat(seen).containsExactly("changed", "timed out");
    }

    @Test
    void shortWaitEndsAtTheReadTimeoutIfTheInitialReadGetsNoResponse() {
        List<String> seen = poll(10);
        tasks.clear();
        tickFor(PendingWatches.TIMEOUT_MILLIS - WatchLoop.TICK_MILLIS);
        assertThat(seen).isEmpty();
        tickFor(WatchLoop.TICK_MILLIS);
        assertThat(seen).containsExactly("timed out");
    }

    /** Starts a watch from the first revision, and returns the list that records its events. */
    private List<String> poll(long waitMillis) {
        List<String> seen = new ArrayList<>();
        Watcher watcher = new Watcher() {
            @Override
            public boolean isReady() {
                return true;
            }

            @Override
            public void progress(long revision) {}

            @Override
            public void changed(WatchEvent change, boolean more) {
                seen.add("changed");
            }

            @Override
            public void compacted(long oldest) {
                seen.add("compacted");
            }

            @Override
            public void leaderless() {
                seen.add("leaderless");
            }

            @Override
            public void denied() {
                seen.add("denied");
            }

            @Override
            public void timedOut() {
                seen.add("timed out");
            }
        };
        Objects.requireNonNull(loop.watch(prefix("a/"), 1, false, watcher)).start(waitMillis);
        return seen;
    }
}
