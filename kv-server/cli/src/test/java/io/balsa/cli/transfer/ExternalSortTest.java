package io.balsa.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ExternalSortTest {
    /** With runs of three entries, the sizes lie on both sides of each level of merging. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3, 21, 23, 24, 25, 191, 192, 193, 1_700})
    void agreesWithAStableSortInMemory(int size) throws IOException {
        Random random = new Random(size);
        List<Entry> entries = new ArrayList<>();
        List<Entry.Position> sorted = new ArrayList<>();
        try (ExternalSort sort = new ExternalSort(300)) {
            for (int i = 0; i < size; i++) {
                byte[] key = {(byte) (random.nextInt(16) << 4)};
                entries.add(new Entry(new Entry.Position(1, i), key, new byte[0], false));
                sort.add(entries.get(i));
            }
            sort.forEach(entry -> sorted.add(entry.position()));
        }
        entries.sort(Comparator.comparingInt(entry -> entry.key()[0] & 0xff));
        assertThat(sorted).isEqualTo(entries.stream().map(Entry::position).toList());
    }
}
