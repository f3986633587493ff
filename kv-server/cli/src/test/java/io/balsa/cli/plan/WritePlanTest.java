package io.balsa.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Where a rollback is divided into transactions. */
final class WritePlanTest {
    private static final int MIB = 1 << 20;

    private static List<Integer> transactionSizes(String key, int count, int replacedBytes, int writtenBytes)
            throws IOException {
        try (WritePlan plan = new WritePlan()) {
            for (int i = 0; i < count; i++) {
                plan.add(new Difference(Key.of(key), entry(key, replacedBytes), entry(key, writtenBytes)));
            }
            List<Integer> sizes = new ArrayList<>();
            Batches batches = new Batches(WritePlan.KEYS_MAX, batch -> sizes.add(batch.size()));
            plan.forEach(batches);
            batches.flush();
            assertThat(plan.transactions()).isEqualTo(sizes.size());
            return sizes;
        }
    }

    private static KeyValue entry(String key, int bytes) {
        return new KeyValue(Key.of(key), ByteBuffer.allocate(bytes), 1, 1, 1, 0);
    }

    @Test
    void planIsSplitIntoTransactionsAtEachLimit() throws IOException {
        assertThat(transactionSizes("k", 257, 1, 1)).containsExactly(128, 128, 1);
        assertThat(transactionSizes("k", 3, 0, MIB / 2)).containsExactly(2, 1);
        assertThat(transactionSizes("k", 9, MIB, 0)).containsExactly(8, 1);
    }

    @Test
    void longKeysCountTowardsTheSizeLimitOfARollbackTransaction() throws IOException {
        assertThat(transactionSizes("k".repeat(4_096), 128, 0, MIB / 128)).containsExactly(67, 61);
    }

    @Test
    void jsonEscapingOfKeysCountsTowardsTheSizeLimitOfARollbackTransaction() throws IOException {
        assertThat(transactionSizes("\0".repeat(480), 128, 0, MIB / 128)).containsExactly(80, 48);
        assertThat(transactionSizes("\0".repeat(480), 2, 0, MIB)).containsExactly(1, 1);
    }
}
