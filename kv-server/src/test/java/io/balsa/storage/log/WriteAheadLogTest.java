package io.balsa.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WriteAheadLogTest {
    @Test
    void fillsAfterAVaryingNumberOfSmallAppends(@TempDir Path directory) {
        Set<Integer> counts = new HashSet<>();
        try (WriteAheadLog wal = WriteAheadLog.create(directory.resolve("tail"), 16 << 10)) {
            var entries = List.of(StorageContract.entry(1, 1, "small"));
            for (int round = 0; round < 20; round++) {
                while (wal.hasCapacityFor(entries)) {
                    int bytes = wal.encodeBlock(entries, new EntryCodec.Seal(1, round));
                    wal.flushBlock(entries, bytes);
                    wal.appended(entries, bytes);
                    assertThat(bytes).isPositive();
                }
                counts.add(wal.entries().size());
                wal.clear();
            }
        }
        // The file has 16 pages.
        assertThat(counts)
                .hasSizeGreaterThan(1)
                .allSatisfy(count -> assertThat(count).isBetween(8, 16));
    }
}
