package io.balsa.storage.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.RandomInputs;
import io.balsa.fuzz.Randomized;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Values are changed in place, and the last keys are found without a search; neither may be seen from outside. */
final class MemTableTest {
    private static final byte[] START = {0};

    private final MemTable table = new MemTable();

    @Test
    void overwriteDoesNotModifyPreviouslyReturnedArrays() {
        byte[] given = {1, 1};
        table.put(key("a"), given, false);
        byte[] read = table.get(key("a"));
        Entries range = table.range(START, null, false);
        assertThat(range.next()).isTrue();
        byte[] scanned = range.value(Integer.MAX_VALUE);
        table.put(key("a"), new byte[] {2, 2}, false);
        assertThat(given).containsExactly(1, 1);
        assertThat(read).containsExactly(1, 1);
        assertThat(scanned).containsExactly(1, 1);
        assertThat(table.get(key("a"))).containsExactly(2, 2);
    }

    @Test
    void overwriteDoesNotModifyTheCallersArrays() {
        byte[] first = {1, 1};
        byte[] longer = {2, 2, 2};
        table.put(key("a"), first, false);
        table.put(key("a"), longer, false);
        table.put(key("a"), new byte[] {3, 3, 3}, false);
        assertThat(longer).containsExactly(2, 2, 2);
        assertThat(table.get(key("a"))).containsExactly(3, 3, 3);
    }

    @Test
    void removedKeyIsDistinguishedFromAnEmptyValue() {
        byte[] key = key("a");
        table.put(key, new byte[0], false);
        assertThat(table.get(key)).hasSize(0).isNotSameAs(MemTable.REMOVED);
        table.put(key, MemTable.REMOVED, false);
        assertThat(table.get(key)).isSameAs(MemTable.REMOVED);
        table.put(key, new byte[0], false);
        assertThat(table.get(key)).hasSize(0).isNotSameAs(MemTable.REMOVED);
        assertThat(table.isRemoval(0)).isFalse();
    }

    /** What the random test below found: nothing was known of the second one, and that was remembered. */
    @Test
    void keysAreComparedByContent() {
        byte[] one = key("a");
        byte[] other = key("a");
        assertThat(table.get(other)).isNull();
        assertThat(table.get(one)).isNull();
        table.put(one, new byte[] {1}, false);
        assertThat(table.get(other)).containsExactly(1);
        table.put(other, new byte[] {2}, false);
        assertThat(table.get(one)).containsExactly(2);
        assertThat(table.bytes()).isEqualTo(1 + 96 + 1);
    }

    /** The same arrays again and again, and others of the same content, in any order. */
    @Test
    @Randomized
    void tableMatchesAMapUnderRandomReadsAndWrites() {
        long seed = RandomInputs.seed();
        System.out.println("tableMatchesAMapUnderRandomReadsAndWrites: seed " + seed);
        Random random = new Random(seed);
        TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        List<byte[]> keys = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            keys.add(key("key " + i));
        }
        for (int step = 0; step < 20_000; step++) {
            byte[] key = keys.get(random.nextInt(keys.size()));
            key = random.nextInt(3) == 0 ? key.clone() : key;
            if (random.nextBoolean()) {
                byte[] value = new byte[random.nextInt(3)];
                random.nextBytes(value);
                value = random.nextInt(5) == 0 ? MemTable.REMOVED : value;
                table.put(key, value, false);
                model.put(key, value);
            }
            byte[] expected = model.get(key);
            assertThat(table.get(key)).as("step %d", step).isEqualTo(expected);
            assertThat(table.get(key) == MemTable.REMOVED).isEqualTo(expected == MemTable.REMOVED);
        }
        assertThat(table.size()).isEqualTo(model.size());
        // Each key has had at most one record for each of the three lengths.
        assertThat(table.bytes()).isBetween(6 * (5 + 96L), 6 * 3 * (5 + 96L + 2));
    }

    @Test
    @Randomized
    void aReusedTableMatchesAMapForValuesOfAllSizes() {
        long seed = RandomInputs.seed();
        Random random = new Random(seed);
        for (int keys : new int[] {3_000, 10, 500, 3_000}) {
            TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
            for (int step = 0; step < 2 * keys; step++) {
                byte[] key = key("key " + random.nextInt(keys));
                assertThat(table.get(key)).as("seed %d", seed).isEqualTo(model.get(key));
                byte[] value = new byte[random.nextInt(random.nextInt(100) == 0 ? 300_000 : 600)];
                random.nextBytes(value);
                model.put(key, random.nextInt(8) == 0 ? MemTable.REMOVED : value);
                table.put(key, model.get(key), false);
                if (step == keys) {
                    assertThat(table.range(START, null, true).next()).isTrue(); // From here on it stays sorted.
                }
            }
            Entries range = table.range(START, null, false);
            model.forEach((key, value) -> {
                assertThat(range.next()).as("seed %d", seed).isTrue();
                assertThat(range.key()).isEqualTo(key);
                assertThat(range.isRemoval()).isEqualTo(value == MemTable.REMOVED);
                assertThat(range.value(10)).isEqualTo(Arrays.copyOf(value, Math.min(10, value.length)));
            });
            assertThat(range.next()).isFalse();
            for (int change = 0; change < table.size(); change++) {
                if (!table.isRemoval(change)) {
                    assertThat(table.valueView(change)).isEqualTo(ByteBuffer.wrap(model.get(table.key(change))));
                }
            }
            table.clear(1 << 20);
            assertThat(table.bytes()).isZero();
        }
    }

    /** Ascending and descending keys split the last and the first block. Bounds fall on, between and outside of keys. */
    @ParameterizedTest
    @Randomized
    @ValueSource(strings = {"ascending", "descending", "random"})
    void rangesMatchAMapWhileKeysAreAdded(String order) {
        long seed = RandomInputs.seed();
        Random random = new Random(seed);
        int keys = 4 * SortedChanges.BLOCK_CHANGES;
        TreeSet<byte[]> model = new TreeSet<>(Arrays::compareUnsigned);
        for (int i = 0; i < keys; i++) {
            int start = random.nextInt(2 * keys + 2);
            assertRange(model, start, start + random.nextInt(2 * keys), seed);
            byte[] key = numbered(1
                    + 2
                            * switch (order) {
                                case "ascending" -> i;
                                case "descending" -> keys - 1 - i;
                                default -> random.nextInt(keys);
                            });
            model.add(key);
            table.put(key, key, false);
        }
        for (int start = 0; start <= 2 * keys; start++) {
            for (int length = 0; length <= 3; length++) {
                assertRange(model, start, start + length, seed);
            }
        }
    }

    private void assertRange(NavigableSet<byte[]> model, int start, int end, long seed) {
        NavigableSet<byte[]> expected = model.subSet(numbered(start), true, numbered(end), false);
        for (boolean reverse : new boolean[] {false, true}) {
            List<byte[]> found = new ArrayList<>();
            for (Entries range = table.range(numbered(start), numbered(end), reverse); range.next(); ) {
                found.add(range.key());
            }
            assertThat(found.toArray())
                    .as("from %d to %d, reverse %b, seed %d", start, end, reverse, seed)
                    .isEqualTo((reverse ? expected.descendingSet() : expected).toArray());
        }
    }

    private static byte[] numbered(int number) {
        return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    @Test
    void memoryForARepeatedlyGrowingValueStaysLinearInItsFinalSize() {
        for (int length = 1; length <= 10_000; length++) {
            table.put(key("a"), new byte[length], false);
        }
        assertThat(table.bytes()).isBetween(10_000L, 70_000L);
    }

    @Test
    void clearedArenaRetainsBoundedMemoryAndShrinksAfterLightUse() {
        RecordArena arena = new RecordArena();
        for (int i = 0; i < 1_000; i++) {
            var _ = arena.add(key("a"), new byte[10_000], 10_000);
        }
        arena.clear(4 << 20);
        assertThat(arena.heapBytes()).isEqualTo(4 << 20);
        var _ = arena.add(key("a"), new byte[1], 1);
        assertThat(arena.heapBytes()).isEqualTo(4 << 20);
        arena.clear(4 << 20);
        assertThat(arena.heapBytes()).isEqualTo(512 << 10);
    }

    private static byte[] key(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
