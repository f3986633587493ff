package io.balsa.storage.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.fuzz.RandomInputs;
import io.balsa.fuzz.Randomized;
import io.balsa.node.StorageException;
import io.balsa.storage.ChildJvm;
import java.io.BufferedReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class KeyIndexTest {
    private record Stored(long hash, long place, int bytes) {}

    private final KeyIndex index = new KeyIndex(KeyIndex.FULL_HASH_MASK);

    @Test
    @Randomized
    void indexMatchesAMapUnderRandomChanges() {
        long seed = RandomInputs.seed();
        System.out.println("KeyIndexTest: -Dbalsa.seed=" + seed);
        Random random = new Random(seed);
        Map<Integer, Stored> model = new HashMap<>();
        for (int step = 1; step <= 400_000; step++) {
            int name = random.nextInt(60_000);
            byte[] key = ("key/" + name).getBytes(StandardCharsets.UTF_8);
            Stored known = model.get(name);
            Stored now = new Stored(index.hash(key, key.length), step, random.nextInt(100_000));
            boolean removes = random.nextInt(step % 100_000 < 70_000 ? 5 : 2) == 0;
            if (known == null) {
                index.add(now.hash(), now.place(), now.bytes());
                model.put(name, now);
            } else {
                assertThat(known.hash()).isEqualTo(now.hash());
                long slot = index.find(known.hash(), known.place());
                assertThat(index.bytesAt(slot)).isBetween((long) known.bytes(), known.bytes() + 15L);
                if (removes) {
                    index.remove(slot);
                    model.remove(name);
                } else {
                    index.move(slot, now.place(), now.bytes());
                    model.put(name, now);
                }
            }
            if (step % 50_000 == 0) {
                assertHolds(model);
            }
        }
    }

    private void assertHolds(Map<Integer, Stored> model) {
        assertThat(index.keys()).isEqualTo(model.size());
        long bytes = 0;
        for (Stored each : model.values()) {
            assertThat(index.locationAt(index.find(each.hash(), each.place()))).isEqualTo(each.place());
            bytes += KeyIndex.rounded(each.bytes());
        }
        assertThat(index.recordBytes()).isEqualTo(bytes);
    }

    @Test
    void lookupFindsAllKeysWithCollidingHashes() {
        long hash = index.hash(new byte[] {1, 2, 3}, 3);
        for (int place = 1; place <= 20; place++) {
            index.add(hash, place, 100);
        }
        index.remove(index.find(hash, 7));
        List<Long> places = new ArrayList<>();
        for (long slot = index.find(hash); slot != KeyIndex.NONE; slot = index.findNext(slot, hash)) {
            places.add(index.locationAt(slot));
        }
        assertThat(places).hasSize(19).doesNotContain(7L).doesNotHaveDuplicates();
        assertThat(index.find(hash, 7)).isEqualTo(KeyIndex.NONE);
        assertThat(index.find(~hash)).isEqualTo(KeyIndex.NONE);
    }

    /** Rather than to take all memory for a bucket that no split makes smaller. */
    @Test
    void addingTooManyKeysWithCollidingHashesFailsAnAssertion() {
        assertThatThrownBy(() -> {
                    for (int place = 1; place <= 512; place++) {
                        index.add(1, place, 100);
                    }
                })
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("too many keys with one hash");
    }

    @Test
    void outOfMemoryErrorNamesTheJvmOptionToRaise() throws Exception {
        Process child =
                ChildJvm.start(List.of("env", "JDK_JAVA_OPTIONS=-XX:MaxDirectMemorySize=4m"), Filler.class, List.of());
        try (BufferedReader lines = ChildJvm.lines(child)) {
            assertThat(lines.readLine())
                    .matches(
                            "out of off-heap memory for the index of \\d+ keys .*-XX:MaxDirectMemorySize, allowing 40.*");
        }
        assertThat(child.waitFor()).isZero();
    }

    /** Adds keys until there is no more room for them. */
    static final class Filler {
        private Filler() {}

        public static void main(String[] args) {
            KeyIndex index = new KeyIndex(KeyIndex.FULL_HASH_MASK);
            try {
                for (int key = 1; key < 1_000_000; key++) {
                    index.add(index.hash(ByteBuffer.allocate(4).putInt(key).array(), 4), key, 100);
                }
            } catch (StorageException full) {
                System.out.println(full.getMessage());
            }
        }
    }

    @Test
    void eachIndexUsesADifferentHashSeed() {
        assertThat(index.hash(new byte[] {1}, 1))
                .isNotEqualTo(new KeyIndex(KeyIndex.FULL_HASH_MASK).hash(new byte[] {1}, 1));
    }
}
