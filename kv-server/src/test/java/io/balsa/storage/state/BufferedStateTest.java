package io.balsa.storage.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.fuzz.RandomInputs;
import io.balsa.fuzz.Randomized;
import io.balsa.kv.State;
import io.balsa.node.CorruptStoreException;
import io.balsa.node.StorageException;
import io.balsa.storage.Scrub;
import io.balsa.storage.lmdb.Environments;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.lmdbjava.Dbi;
import org.lmdbjava.Env;

@Randomized
final class BufferedStateTest {
    private static final long MAP_BYTES = 1L << 30;
    private static final long LARGE = 8 << 20;

    @TempDir
    Path directory;

    private final AtomicLong nanos = new AtomicLong(1);
    private final List<Long> checkpointNanos = new CopyOnWriteArrayList<>();
    private @Nullable BufferedState opened;
    private boolean withLongKeys;
    private long bufferBytes;

    private BufferedState open(long tableBytes) {
        opened = BufferedState.open(directory, MAP_BYTES, tableBytes, nanos::get, taken -> checkpointNanos.add(taken));
        return opened;
    }

    @AfterEach
    void close() {
        if (opened != null) {
            opened.close();
        }
    }

    @Test
    void newStateIsEmpty() {
        BufferedState state = open(LARGE);
        assertThat(state.lastApplied()).isZero();
        assertThat(state.durableIndex()).isZero();
        assertThat(state.get(bytes("a"))).isNull();
        assertThat(contents(state)).isEmpty();
    }

    @Test
    void bitFlipInTheTablePrefixOfAStoredKeyFailsOpenAsCorrupt() throws IOException {
        BufferedState state = open(LARGE);
        state.put(bytes("a"), bytes("1"));
        state.put(bytes("the last"), bytes("2"));
        state.applied(7);
        state.close();
        Path file = directory.resolve(StoredState.FILE);
        byte[] content = Files.readAllBytes(file);
        int key = new String(content, StandardCharsets.ISO_8859_1).indexOf("the last") - 1;
        content[key] ^= 2;
        Files.write(file, content);
        assertThatThrownBy(() -> open(LARGE)).isInstanceOf(CorruptStoreException.class);
    }

    @Test
    void cleanCloseWritesACheckpoint() {
        BufferedState state = open(LARGE);
        state.put(bytes("a"), bytes("1"));
        state.put(bytes("b"), new byte[0]);
        state.applied(7);
        state.close();
        state = open(LARGE);
        assertThat(state.lastApplied()).isEqualTo(7);
        assertThat(state.durableIndex()).isEqualTo(7);
        assertThat(state.get(bytes("a"))).isEqualTo(bytes("1"));
        assertThat(state.get(bytes("b"))).isEmpty();
    }

    @Test
    void changesInTheMiddleOfACommandAreNeverCheckpointed() {
        BufferedState state = open(LARGE);
        state.put(bytes("a"), bytes("1"));
        state.applied(7);
        state.put(bytes("a"), bytes("2"));
        state.close();
        state = open(LARGE);
        assertThat(state.lastApplied()).isZero();
        assertThat(state.get(bytes("a"))).isNull();
    }

    /** The table stays small, but the log must keep all of them until then. */
    @Test
    void repeatedOverwritesOfOneKeyEventuallyTriggerACheckpoint() {
        BufferedState state = open(64 << 10);
        int enough = 8 * (64 << 10) / 1_001 + 1;
        for (int index = 1; index <= enough; index++) {
            state.put(bytes("a"), new byte[1_000]);
            state.applied(index);
        }
        await().until(() -> state.durableIndex() > 0);
        assertThat(state.durableIndex() * 1_001).isBetween(6L * (64 << 10), 8L * (64 << 10) + 1_001);
    }

    @Test
    void checkpointIsTriggeredBeforeUnflushedChangesAreMoreThanFiveSecondsOld() {
        BufferedState state = open(LARGE);
        state.put(bytes("a"), bytes("1"));
        state.applied(1);
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(3_750) - 1);
        state.applied(2);
        assertThat(state.hasCapacity()).isTrue();
        assertThat(state.memoryBytes()).isPositive();
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(1_250) + 1);
        state.applied(3);
        await().until(() -> state.durableIndex() == 3);
        await().until(() -> state.hasCapacity() && state.memoryBytes() == 0);
        assertThat(state.get(bytes("a"))).isEqualTo(bytes("1"));
    }

    @Test
    void observerReceivesOneDurationPerCheckpoint() {
        BufferedState state = open(LARGE);
        state.put(bytes("a"), bytes("1"));
        state.applied(1);
        assertThat(checkpointNanos).isEmpty();
        long before = System.nanoTime();
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
        state.applied(2);
        await().until(() -> state.durableIndex() == 2);
        assertThat(checkpointNanos)
                .hasSize(1)
                .allSatisfy(taken -> assertThat(taken).isBetween(1_000L, System.nanoTime() - before));
        state.put(bytes("b"), bytes("2"));
        state.applied(3);
        state.close();
        assertThat(checkpointNanos).hasSize(2);
    }

    @Test
    void appliedIndexIsCheckpointedEvenWithoutChanges() {
        BufferedState state = open(LARGE);
        state.applied(1);
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
        state.applied(2);
        await().until(() -> state.durableIndex() == 2);
    }

    @Test
    void checkpointIsTriggeredByTheAmountOfChanges() {
        BufferedState state = open(1000);
        for (int i = 1; i <= 20; i++) {
            state.put(bytes("key" + i), new byte[200]);
            state.applied(i);
        }
        await().until(() -> state.durableIndex() > 0);
        assertThat(contents(state)).hasSize(20);
    }

    @Test
    void overwrittenValueNoLongerCountsTowardsMemoryUsage() {
        BufferedState state = open(LARGE);
        for (int index = 1; index <= 50; index++) {
            state.put(bytes("a"), new byte[10_000]);
            state.applied(index);
        }
        assertThat(state.memoryBytes()).isBetween(10_000L, 11_000L);
        state.remove(bytes("a"));
        state.applied(51);
        state.put(bytes("a"), new byte[9_000]);
        state.applied(52);
        assertThat(state.memoryBytes()).isBetween(10_000L, 11_000L);
        state.checkpoint();
        assertThat(state.memoryBytes()).isZero();
    }

    @Test
    void backpressureAppliesWhileBothMemTablesAreFull() {
        BufferedState state = open(1000);
        boolean full = false;
        int index = 0;
        while (!full && index < 10_000) { // A commit takes far longer than filling a table of 1,000 bytes.
            index++;
            state.put(bytes("key" + index), new byte[1000]);
            state.applied(index);
            full = !state.hasCapacity();
        }
        assertThat(full).isTrue();
        await().until(state::hasCapacity);
        assertThat(contents(state)).hasSize(index);
    }

    @Test
    void failedCheckpointMakesLaterCallsThrow() {
        opened = BufferedState.open(directory, 128 << 10, 1000, nanos::get, CheckpointObserver.NONE);
        BufferedState state = opened;
        assertThatThrownBy(() -> {
                    for (int i = 1; i <= 10_000; i++) {
                        state.put(bytes("key" + i), new byte[2000]);
                        state.applied(i);
                        await().pollInterval(2, TimeUnit.MILLISECONDS).until(state::hasCapacity);
                    }
                })
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("map is full");
        assertThatThrownBy(state::close).isInstanceOf(StorageException.class);
        assertThatThrownBy(() -> state.get(bytes("a"))).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aClosedStateRefusesEveryCall() {
        BufferedState state = open(LARGE);
        state.put(bytes("a"), bytes("1"));
        state.applied(1);
        state.close();
        state.close();
        assertThatThrownBy(() -> state.get(bytes("a"))).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> state.put(bytes("a"), bytes("1"))).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> state.remove(bytes("a"))).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> state.applied(2)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(state::lastApplied).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(state::hasCapacity).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> contents(state)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void scanVisitorMayReadButNotWrite() {
        BufferedState state = open(LARGE);
        state.put(bytes("a"), bytes("1"));
        state.put(bytes("b"), bytes("2"));
        state.applied(1);
        state.close();
        BufferedState reopened = open(LARGE);
        List<String> seen = new ArrayList<>();
        reopened.scan(new byte[0], null, false, (key, value) -> {
            seen.add(text(key) + text(reopened.get(bytes("b"))));
            assertThatThrownBy(() -> reopened.put(bytes("c"), value)).isInstanceOf(AssertionError.class);
            return true;
        });
        assertThat(seen).containsExactly("a2", "b2");
    }

    @Test
    void keysOfTheGreatestLengthAreKeptAndLongerOnesRefused() {
        BufferedState state = open(LARGE);
        byte[] longest = new byte[State.KEY_BYTES_MAX];
        Arrays.fill(longest, (byte) 0xff);
        state.put(longest, bytes("1"));
        assertThatThrownBy(() -> state.put(new byte[State.KEY_BYTES_MAX + 1], bytes("1")))
                .isInstanceOf(AssertionError.class);
        assertThatThrownBy(() -> state.put(new byte[0], bytes("1"))).isInstanceOf(AssertionError.class);
        state.applied(1);
        state.close();
        BufferedState reopened = open(LARGE);
        assertThat(reopened.get(longest)).isEqualTo(bytes("1"));
        assertThat(contents(reopened)).hasSize(1);
    }

    @Test
    @Tag("extended")
    void valueLargerThanAStorageSegmentSurvivesReopening() {
        BufferedState state = open(LARGE);
        byte[] value = new byte[(1 << 20) + 1];
        Arrays.fill(value, (byte) 7);
        state.put(bytes("a"), bytes("1"));
        state.put(bytes("large"), value);
        state.put(bytes("z"), bytes("2"));
        state.applied(1);
        state.close();
        BufferedState reopened = open(LARGE);
        assertThat(reopened.get(bytes("a"))).isEqualTo(bytes("1"));
        assertThat(reopened.get(bytes("large"))).isEqualTo(value);
        assertThat(reopened.get(bytes("z"))).isEqualTo(bytes("2"));
    }

    /** The index holds no keys: that one is in it must be known from elsewhere, and still be so. */
    @Test
    void deletedKeyIsNotConfusedWithAnotherKeyOfTheSameHash() {
        BufferedState state = open(LARGE, 0);
        state.put(bytes("a"), bytes("1"));
        state.put(bytes("b"), bytes("2"));
        checkpoint(state, 1);
        byte[] key = bytes("a");
        assertThat(state.get(key)).isEqualTo(bytes("1"));
        state.remove(bytes("a"));
        checkpoint(state, 2);
        state.put(key, bytes("3"));
        checkpoint(state, 3);
        assertThat(state.get(bytes("a"))).isEqualTo(bytes("3"));
        assertThat(state.get(bytes("b"))).isEqualTo(bytes("2"));
    }

    private void checkpoint(BufferedState state, long index) {
        state.applied(index);
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(5));
        await().pollInterval(2, TimeUnit.MILLISECONDS)
                .until(() -> state.hasCapacity() && state.durableIndex() == index && state.memoryBytes() == 0);
    }

    @Test
    void corruptKeyOnDiskFailsInsteadOfReadingAsAbsent() throws IOException {
        BufferedState state = open(LARGE);
        state.put(bytes("a key of its own"), bytes("its value".repeat(300))); // Enough for pages of its own.
        checkpoint(state, 1);
        Path file = directory.resolve(StoredState.FILE);
        int key =
                new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).indexOf("a key of its ownits value");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(bytes("A")), key);
        }
        assertThatThrownBy(() -> state.get(bytes("a key of its own"))).isInstanceOf(CorruptStoreException.class);
    }

    @Test
    void indexedKeyWithoutARecordIsRejectedAsCorrupt() {
        BufferedState state = open(LARGE);
        state.put(bytes("a"), bytes("1"));
        state.applied(1);
        state.close();
        StateLayout tables = new StateLayout(directory.resolve(StoredState.FILE));
        try (Env<ByteBuffer> env = Environments.open(directory, MAP_BYTES, MAP_BYTES)) {
            Dbi<ByteBuffer> dbi = Environments.tree(env);
            dbi.put(
                    tables.storedKey(KeyNode.ROOT.row(bytes("b"))),
                    ByteBuffer.allocateDirect(StateLayout.CHECKSUM_BYTES));
        }
        assertThatThrownBy(() -> open(LARGE))
                .isInstanceOf(CorruptStoreException.class)
                .hasMessageContaining("it lists 2 keys but has records for 1");
    }

    @Test
    void stateMatchesAMapUnderRandomChangesCheckpointsAndRestarts() {
        readsAsAMapWould(KeyIndex.FULL_HASH_MASK);
    }

    /** As chance makes of ten million keys, but rarely of a hundred. */
    @Test
    @Tag("extended")
    void stateMatchesAMapWithManyHashCollisions() {
        readsAsAMapWould(7L << 61);
    }

    @Test
    @Tag("extended")
    void stateMatchesAMapWithKeysAroundChunkBoundaries() {
        withLongKeys = true;
        readsAsAMapWould(KeyIndex.FULL_HASH_MASK);
        Objects.requireNonNull(opened).close();
        assertThat(Scrub.state(directory).records()).isPositive();
    }

    @Test
    @Tag("extended")
    void stateMatchesAMapWithLargeValuesInASmallWriteBuffer() {
        bufferBytes = 3 * WriteBuffer.SLAB_BYTES;
        readsAsAMapWould(KeyIndex.FULL_HASH_MASK);
    }

    private BufferedState open(long tableBytes, long hashMask) {
        StoredState.Options options = new StoredState.Options(
                MAP_BYTES, tableBytes, bufferBytes, hashMask, taken -> checkpointNanos.add(taken));
        opened = BufferedState.open(directory, nanos::get, options);
        opened.setAmpleSpace(true);
        return opened;
    }

    private void readsAsAMapWould(long hashMask) {
        long seed = RandomInputs.seed();
        System.out.println("BufferedStateTest: -Dbalsa.seed=" + seed);
        Random random = new Random(seed);
        NavigableMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        int tableBytes = bufferBytes > 0 ? 200_000 : withLongKeys ? 20_000 : 2000;
        BufferedState state = open(tableBytes, hashMask);
        long index = 0;
        for (int step = 0; step < 3000; step++) {
            int changes = random.nextInt(4);
            for (int i = 0; i < changes; i++) {
                byte[] key = randomKey(random);
                if (random.nextBoolean()) { // As the state machine does before it changes a key.
                    assertThat(state.get(key)).isEqualTo(model.get(key));
                }
                if (random.nextInt(3) == 0) {
                    state.remove(key);
                    model.remove(key);
                } else {
                    byte[] value = new byte[randomLength(random)];
                    random.nextBytes(value);
                    state.put(key, value);
                    model.put(key, value);
                }
            }
            index += 1 + random.nextInt(2);
            state.applied(index);
            awaitRoom(state);
            byte[] key = randomKey(random);
            assertThat(state.get(key)).isEqualTo(model.get(key));
            if (random.nextInt(4) == 0) {
                assertSameRange(state, model, random);
            }
            if (random.nextInt(400) == 0) {
                state.close();
                state = open(random.nextBoolean() ? tableBytes : 10 * tableBytes, hashMask);
                assertThat(state.lastApplied()).isEqualTo(index);
                assertThat(contents(state)).isEqualTo(printed(model));
            }
        }
        assertThat(contents(state)).isEqualTo(printed(model));
    }

    /** With a write buffer, most values are large, and a few are larger than what is left of the buffer. */
    private int randomLength(Random random) {
        if (bufferBytes == 0 || random.nextInt(8) == 0) {
            return random.nextInt(60);
        }
        return random.nextInt(random.nextInt(60) == 0 ? 400_000 : 8_000);
    }

    private static void awaitRoom(BufferedState state) {
        if (!state.hasCapacity()) {
            await().pollDelay(0, TimeUnit.MILLISECONDS)
                    .pollInterval(1, TimeUnit.MILLISECONDS)
                    .until(state::hasCapacity);
        }
    }

    private void assertSameRange(BufferedState state, NavigableMap<byte[], byte[]> model, Random random) {
        byte[] start = random.nextInt(4) == 0 ? new byte[0] : randomKey(random);
        byte[] end = random.nextInt(4) == 0 ? null : randomKey(random);
        boolean reverse = random.nextBoolean();
        int limit = random.nextInt(30);
        List<String> seen = new ArrayList<>();
        state.scan(start, end, reverse, (key, value) -> {
            seen.add(printed(key, value));
            return seen.size() <= limit;
        });
        NavigableMap<byte[], byte[]> range = model.tailMap(start, true);
        if (end != null) {
            range = Arrays.compareUnsigned(start, end) >= 0
                    ? model.headMap(new byte[0], false)
                    : range.headMap(end, false);
        }
        List<String> expected = printed(reverse ? range.descendingMap() : range);
        assertThat(seen).isEqualTo(expected.subList(0, Math.min(limit + 1, expected.size())));
    }

    private byte[] randomKey(Random random) {
        if (withLongKeys && random.nextInt(8) > 0) {
            return LongKeys.next(random);
        }
        byte[] key = new byte[1 + random.nextInt(3)];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) (random.nextInt(5) == 0 ? 0xff : random.nextInt(6));
        }
        return key;
    }

    private static List<String> contents(BufferedState state) {
        List<String> seen = new ArrayList<>();
        state.scan(new byte[0], null, false, (key, value) -> seen.add(printed(key, value)));
        return seen;
    }

    private static List<String> printed(Map<byte[], byte[]> map) {
        List<String> printed = new ArrayList<>();
        map.forEach((key, value) -> printed.add(printed(key, value)));
        return printed;
    }

    private static String printed(byte[] key, byte[] value) {
        CRC32C crc = new CRC32C();
        crc.update(value);
        String content =
                value.length < 60 ? HexFormat.of().formatHex(value) : value.length + " bytes, CRC " + crc.getValue();
        return HexFormat.of().formatHex(key) + "=" + content;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte @Nullable [] bytes) {
        return bytes == null ? "-" : new String(bytes, StandardCharsets.UTF_8);
    }
}
