package io.balsa.storage.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.fuzz.RandomInputs;
import io.balsa.fuzz.Randomized;
import io.balsa.kv.RandomCommands;
import io.balsa.node.Snapshots;
import io.balsa.raft.EntryId;
import io.balsa.raft.Message;
import io.balsa.raft.SnapshotChunk;
import io.balsa.raft.SnapshotTask;
import io.balsa.raft.SnapshotTransferId;
import io.balsa.storage.ChildJvm;
import io.balsa.storage.log.CommitObserver;
import io.balsa.storage.log.LmdbLog;
import io.balsa.testkit.SmallDisk;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class LmdbSnapshotsTest {
    private static final long MAP_BYTES = 1L << 30;
    private static final long TABLE_BYTES = 8 << 20;
    private static final long FAST = 1L << 40;
    private static final SnapshotTransferId FIRST = new SnapshotTransferId(7, 1);
    private static final SnapshotTransferId SECOND = new SnapshotTransferId(7, 2);

    @TempDir
    Path directory;

    /** A state with its snapshots, and what they told. */
    private static final class Store implements Snapshots.Outcomes, AutoCloseable {
        final AtomicLong nanos = new AtomicLong();
        final BufferedState state;
        final LmdbSnapshots snapshots;
        final SnapshotSpace space;
        final BlockingQueue<SnapshotChunk> read = new LinkedBlockingQueue<>();
        final BlockingQueue<String> told = new LinkedBlockingQueue<>();

        Store(Path directory, long bytesPerSecond) throws IOException {
            Path own = Files.createDirectories(directory.resolve("state"));
            state = BufferedState.open(
                    own,
                    MAP_BYTES,
                    TABLE_BYTES,
                    () -> nanos.addAndGet(TimeUnit.SECONDS.toNanos(6)),
                    CheckpointObserver.NONE);
            space = new SnapshotSpace(state, directory.resolve("state.new"), 0);
            snapshots = new LmdbSnapshots(
                    state,
                    space,
                    MAP_BYTES,
                    bytesPerSecond,
                    () -> this,
                    failure -> told.add(failure.toString()),
                    SnapshotObserver.NONE);
        }

        @Override
        public void read(SnapshotChunk chunk) {
            read.add(chunk);
        }

        @Override
        public void readFailed(SnapshotTransferId transfer) {
            told.add("cannot read " + transfer);
        }

        @Override
        public void stored(SnapshotTransferId transfer, long offset, boolean whole) {
            told.add("stored " + offset + (whole ? ", whole" : ""));
        }

        @Override
        public void rejected(SnapshotTransferId transfer) {
            told.add("refused " + transfer);
        }

        SnapshotChunk next(SnapshotTransferId transfer) throws InterruptedException {
            snapshots.start(new SnapshotTask.Read(transfer));
            SnapshotChunk chunk = read.poll(20, TimeUnit.SECONDS);
            assertThat(chunk).as("a chunk, or %s", told).isNotNull();
            return chunk;
        }

        List<SnapshotChunk> all(SnapshotTransferId transfer) throws InterruptedException {
            List<SnapshotChunk> chunks = new ArrayList<>();
            do {
                chunks.add(next(transfer));
            } while (!chunks.get(chunks.size() - 1).done());
            snapshots.start(new SnapshotTask.EndRead(transfer));
            return chunks;
        }

        String store(SnapshotChunk chunk, SnapshotTransferId as) throws InterruptedException {
            snapshots.start(new SnapshotTask.Store(new Message.InstallSnapshot(
                    as.term(), as.number(), end(chunk), chunk.offset(), chunk.data(), chunk.done())));
            return told.poll(20, TimeUnit.SECONDS);
        }

        String storeAll(List<SnapshotChunk> chunks, SnapshotTransferId as) throws InterruptedException {
            String last = "";
            for (SnapshotChunk chunk : chunks) {
                last = store(chunk, as);
            }
            return last;
        }

        @Override
        public void close() {
            snapshots.close();
            state.close();
        }
    }

    private static EntryId end(SnapshotChunk chunk) {
        return new EntryId(chunk.index(), 3);
    }

    /** Fills a state so that at {@code index} all keys tell of it, and waits until that is durable. */
    private static void fill(Store store, int keys, long index) {
        for (int i = 0; i < keys; i++) {
            store.state.put(key(i), value(i, index));
        }
        store.state.remove(key((int) (index % keys)));
        store.state.applied(index);
        await().atMost(20, TimeUnit.SECONDS).until(() -> {
            store.state.applied(index); // When it is old, and the checkpoint before it is done, it is written.
            return store.state.durableIndex() == index;
        });
    }

    private static byte[] key(int i) {
        return ("key " + i).getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] value(int i, long index) {
        byte[] value = new byte[i % 100 == 7 ? 40_000 : i % 300];
        new Random(index * 1_000_003 + i).nextBytes(value);
        return value;
    }

    private static List<String> contents(BufferedState state) {
        List<String> contents = new ArrayList<>();
        state.scan(new byte[0], null, false, (key, value) -> {
            contents.add(new String(key, StandardCharsets.UTF_8) + "=" + Arrays.hashCode(value));
            return true;
        });
        return contents;
    }

    @Test
    @Randomized
    @Tag("extended")
    void installedSnapshotHasTheLongKeysOfItsCheckpoint() throws Exception {
        Random random = new Random(RandomCommands.seed("LmdbSnapshotsTest.longKeys"));
        Set<byte[]> model = new TreeSet<>(Arrays::compareUnsigned);
        Path to = directory.resolve("to");
        try (Store from = new Store(directory.resolve("from"), FAST);
                Store target = new Store(to, FAST)) {
            changeLongKeys(from.state, model, random);
            changeLongKeys(from.state, model, random);
            assertThat(target.storeAll(from.all(FIRST), FIRST)).endsWith(", whole");
            target.snapshots.install(FIRST, new EntryId(2, 3));
            assertThat(keys(target.state)).containsExactlyElementsOf(model);
            changeLongKeys(target.state, model, random);
        }
        try (Store target = new Store(to, FAST)) {
            assertThat(keys(target.state)).containsExactlyElementsOf(model);
        }
    }

    private static void changeLongKeys(BufferedState state, Set<byte[]> model, Random random) {
        for (int i = 0; i < 500; i++) {
            byte[] key = LongKeys.next(random);
            if (model.remove(key)) {
                state.remove(key);
            } else {
                model.add(key);
                state.put(key, new byte[1]);
            }
        }
        state.applied(state.lastApplied() + 1);
        state.checkpoint();
    }

    private static List<byte[]> keys(BufferedState state) {
        List<byte[]> keys = new ArrayList<>();
        state.scan(new byte[0], null, false, (key, value) -> keys.add(key));
        return keys;
    }

    @Test
    void installedSnapshotMatchesItsCheckpointAndSurvivesARestart() throws Exception {
        Path to = directory.resolve("to");
        List<String> expected;
        try (Store from = new Store(directory.resolve("from"), FAST);
                Store target = new Store(to, FAST)) {
            fill(target, 50, 5);
            fill(from, 3_000, 20);
            expected = contents(from.state);
            SnapshotChunk first = from.next(FIRST);
            fill(from, 3_100, 21); // What comes later is not in it.
            List<SnapshotChunk> chunks = new ArrayList<>(List.of(first));
            chunks.addAll(from.all(FIRST));
            assertThat(chunks).hasSizeGreaterThan(3);
            assertThat(target.storeAll(chunks, FIRST)).endsWith(", whole");
            assertThat(target.state.lastApplied()).isEqualTo(5);
            target.snapshots.install(FIRST, new EntryId(20, 3));
            assertThat(target.state.lastApplied()).isEqualTo(20);
            assertThat(target.state.installed()).isEqualTo(new EntryId(20, 3));
            assertThat(contents(target.state)).isEqualTo(expected);
            target.state.put(key(1), new byte[] {1});
            target.state.applied(21);
        }
        try (Store target = new Store(to, FAST)) {
            assertThat(target.state.lastApplied()).isEqualTo(21);
            assertThat(target.state.installed()).isEqualTo(new EntryId(20, 3));
            assertThat(target.state.get(key(1))).containsExactly(1);
            assertThat(contents(target.state)).hasSameSizeAs(expected);
        }
    }

    @Test
    void installedSnapshotCanBeSentOnToAThirdServer() throws Exception {
        try (Store from = new Store(directory.resolve("from"), FAST);
                Store second = new Store(directory.resolve("second"), FAST);
                Store third = new Store(directory.resolve("third"), FAST)) {
            fill(from, 100, 9);
            second.storeAll(from.all(FIRST), FIRST);
            second.snapshots.install(FIRST, new EntryId(9, 3));
            assertThat(third.storeAll(second.all(FIRST), FIRST)).endsWith("whole");
            third.snapshots.install(FIRST, new EntryId(9, 3));
            assertThat(contents(third.state)).isEqualTo(contents(from.state));
        }
    }

    @Test
    void corruptAndOutOfOrderChunksAreRejected() throws Exception {
        try (Store from = new Store(directory.resolve("from"), FAST);
                Store target = new Store(directory.resolve("to"), FAST)) {
            fill(from, 3_000, 20);
            List<SnapshotChunk> one = from.all(FIRST);
            fill(from, 3_000, 40);
            List<SnapshotChunk> other = from.all(SECOND);

            assertThat(target.store(one.get(1), FIRST)).isEqualTo("refused " + FIRST);
            target.store(one.get(0), FIRST);
            assertThat(target.store(other.get(1), FIRST))
                    .as("of another snapshot")
                    .isEqualTo("refused " + FIRST);
            target.store(one.get(0), FIRST);
            assertThat(target.store(one.get(2), FIRST)).as("behind a gap").isEqualTo("refused " + FIRST);
            target.store(one.get(0), FIRST);
            assertThat(target.store(one.get(0), SECOND))
                    .as("another transfer begins")
                    .startsWith("stored");
            assertThat(target.store(one.get(1), FIRST)).as("of the one before").isEqualTo("refused " + FIRST);
            byte[] bytes = new byte[one.get(0).data().remaining()];
            one.get(0).data().duplicate().get(bytes);
            bytes[bytes.length / 2] ^= 4;
            assertThat(target.store(new SnapshotChunk(SECOND, 20, 0, ByteBuffer.wrap(bytes), false), SECOND))
                    .isEqualTo("refused " + SECOND);
            assertThatThrownBy(() -> target.snapshots.install(SECOND, new EntryId(20, 3)))
                    .isInstanceOf(AssertionError.class);
            assertThat(target.storeAll(other, SECOND)).endsWith("whole");
        }
    }

    @Test
    void onlyStalledTransfersAreAborted() throws Exception {
        try (Store from = new Store(directory.resolve("from"), FAST)) {
            fill(from, 3_000, 20);
            LmdbSnapshots.Backup backup = Objects.requireNonNull(from.snapshots.openBackup());
            from.next(FIRST);
            long minuteAfterProgress = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
            from.next(FIRST);
            backup.next();
            from.snapshots.abortStalled(minuteAfterProgress);
            assertThat(from.told).isEmpty();
            assertThat(backup.next()).isNotNull();

            from.snapshots.abortStalled(System.nanoTime() + TimeUnit.MINUTES.toNanos(2));
            assertThat(from.told).containsExactly("cannot read " + FIRST);
            assertThatThrownBy(backup::next).hasMessageContaining("stalled");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void releasingFreePagesSparesThoseOfAnOpenSnapshot() throws Exception {
        try (Store from = new Store(directory.resolve("from"), FAST);
                Store target = new Store(directory.resolve("to"), FAST)) {
            fill(from, 3_000, 20);
            List<String> expected = contents(from.state);
            List<SnapshotChunk> chunks = new ArrayList<>(List.of(from.next(FIRST)));
            for (int index = 21; index < 30; index++) {
                fill(from, 3_000, index);
                from.state.releaseFreePages();
            }
            from.state.checkpoint();
            long pinned = from.state.fileBytes();
            chunks.addAll(from.all(FIRST));
            assertThat(target.storeAll(chunks, FIRST)).endsWith(", whole");
            target.snapshots.install(FIRST, new EntryId(20, 3));
            assertThat(contents(target.state)).isEqualTo(expected);

            List<String> latest = contents(from.state);
            from.state.releaseFreePages();
            assertThat(from.state.fileBytes()).isLessThan(pinned - from.state.liveBytes());
            assertThat(contents(from.state)).isEqualTo(latest);
        }
    }

    @Test
    @Tag("slow")
    void aSnapshotThatCannotFitIsRejectedAtItsFirstChunk() throws Exception {
        try (Store from = new Store(directory.resolve("from"), FAST);
                Store target = new Store(directory.resolve("to"), FAST)) {
            fill(from, 100, 9);
            target.space.expect(() -> Long.MAX_VALUE / 4);
            assertThat(target.store(from.next(FIRST), FIRST)).isEqualTo("refused " + FIRST);
            assertThat(directory.resolve("to/state.new")).isEmptyDirectory();
            target.space.expect(from.state::snapshotBytes);
            assertThat(target.storeAll(from.all(SECOND), SECOND)).endsWith(", whole");
            assertThat(target.space.missingBytes()).isZero();
        }
    }

    @Test
    @Tag("slow")
    void aSnapshotCountsAsReceivedUntilItsDeletionHasFreedTheSpace() throws Exception {
        byte[] snapshot = new byte[32 << 20];
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("disk"), 40);
                Store target = new Store(directory.resolve("to"), FAST)) {
            SnapshotSpace space = new SnapshotSpace(target.state, disk.path().resolve("state.new"), 0);
            space.clear();
            long empty = disk.freeBytes();
            for (int round = 0; round < 20; round++) {
                space.check(true);
                Files.write(space.directory().resolve(StoredState.FILE), snapshot);
                FutureTask<Boolean> deletion = new FutureTask<>(() -> {
                    space.clear();
                    return true;
                });
                new Thread(deletion).start();
                long least = empty;
                while (!deletion.isDone()) {
                    least = Math.min(least, space.receivedBytes() + disk.freeBytes());
                }
                deletion.get();
                assertThat(least).isEqualTo(empty);
                assertThat(space.receivedBytes()).isZero();
            }
        }
    }

    @Test
    void snapshotChunkReadsRespectTheRateLimit() throws Exception {
        try (Store from = new Store(directory.resolve("from"), 4 << 20)) {
            fill(from, 6_000, 3);
            long start = System.nanoTime();
            List<SnapshotChunk> chunks = from.all(FIRST);
            long bytes =
                    chunks.stream().mapToLong(chunk -> chunk.data().remaining()).sum();
            assertThat(bytes).isGreaterThan(1 << 20);
            double seconds = (System.nanoTime() - start) / 1e9;
            assertThat(seconds).isGreaterThan((double) (bytes - (512 << 10)) / (4 << 20));
        }
    }

    @Test
    @Randomized
    @Tag("extended")
    void killDuringAnInstallLeavesEitherTheOldOrTheNewState() throws Exception {
        long seed = RandomInputs.seed();
        System.out.println("killDuringAnInstallLeavesEitherTheOldOrTheNewState: seed " + seed);
        Random random = new Random(seed);
        long installed = 0;
        for (int kill = 0; kill < RandomInputs.count(2, 4); kill++) {
            Process child = ChildJvm.start(Installer.class, List.of(directory.toString()));
            try (BufferedReader lines = ChildJvm.lines(child)) {
                int linesUntilKill = 2 + random.nextInt(20);
                String line;
                for (int count = 0; (line = lines.readLine()) != null; count++) {
                    if (line.matches("installed \\d+ \\.")) {
                        installed = Long.parseLong(line.split(" ", -1)[1]);
                    }
                    if (count == linesUntilKill) {
                        Thread.onSpinWait();
                        child.toHandle().destroyForcibly();
                    }
                }
            }
            assertThat(child.waitFor()).isEqualTo(128 + 9);
            verify(installed);
        }
        assertThat(installed).isPositive();
    }

    private void verify(long installed) throws IOException {
        try (Store target = new Store(directory.resolve("to"), FAST);
                LmdbLog log = openLog(directory)) {
            log.finishInstall(target.state.installed());
            long index = target.state.lastApplied();
            assertThat(index).isGreaterThanOrEqualTo(installed);
            assertThat(log.lastCompacted()).isEqualTo(target.state.installed());
            assertThat(log.last().index()).isEqualTo(index);
            for (int i = 0; i < Installer.KEYS && index > 0; i++) {
                assertThat(target.state.get(key(i))).isEqualTo(i == index % Installer.KEYS ? null : value(i, index));
            }
        }
    }

    private static LmdbLog openLog(Path directory) throws IOException {
        Path own = Files.createDirectories(directory.resolve("to").resolve("log"));
        return LmdbLog.open(own, MAP_BYTES, new LmdbLog.Options(4 << 10, 0, 64 << 10, 64 << 10), CommitObserver.NONE);
    }

    /** The process that is killed: installs one snapshot after the other. */
    static final class Installer {
        static final int KEYS = 700;

        private Installer() {}

        public static void main(String[] args) throws Exception {
            Path directory = Path.of(args[0]);
            try (Store from = new Store(directory.resolve("from"), FAST);
                    Store target = new Store(directory.resolve("to"), FAST);
                    LmdbLog log = openLog(directory)) {
                log.finishInstall(target.state.installed());
                long index = Math.max(from.state.lastApplied(), target.state.lastApplied());
                for (long number = 1; true; number++) {
                    index++;
                    fill(from, KEYS, index);
                    SnapshotTransferId transfer = new SnapshotTransferId(7, number);
                    target.storeAll(from.all(transfer), transfer);
                    System.out.println("stored " + index + " .");
                    target.snapshots.install(transfer, new EntryId(index, 3));
                    log.reset(new EntryId(index, 3));
                    System.out.println("installed " + index + " .");
                }
            }
        }
    }

    @Test
    void backupWaitsUntilTheIndexHasItsCheckpoint() throws Exception {
        try (Store store = new Store(directory, FAST)) {
            store.state.put(new byte[] {'k'}, new byte[(int) TABLE_BYTES + 1]); // Starts a checkpoint.
            store.state.applied(1);
            await().until(() -> store.state.durableIndex() == 1);
            try (LmdbSnapshots.Backup backup = Objects.requireNonNull(store.snapshots.openBackup())) {
                FutureTask<Long> size = new FutureTask<>(() -> {
                    long bytes = 0;
                    for (ByteBuffer chunk = backup.next(); chunk != null; chunk = backup.next()) {
                        bytes += chunk.remaining();
                    }
                    return bytes;
                });
                Thread reader = new Thread(size);
                reader.start();
                await().until(() -> reader.getState() == Thread.State.WAITING || size.isDone());
                store.state.checkpoint();
                assertThat(size.get()).isGreaterThan(TABLE_BYTES);
            }
        }
    }
}
