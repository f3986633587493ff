package io.balsa.storage.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.node.CorruptStoreException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

final class StateLayoutTest {
    private final StateLayout tables = new StateLayout(Path.of("data.mdb"));

    @Test
    void storedKeyWithAWrongChecksumIsRejectedAsCorrupt() {
        byte[] key = KeyNode.ROOT.row("key 1".getBytes(StandardCharsets.UTF_8));
        ByteBuffer stored = ByteBuffer.allocate(StateLayout.CHECKSUM_BYTES);
        tables.writeRow(stored, key);
        stored.flip();
        tables.verifyRow(key, stored);
        byte[] other = KeyNode.ROOT.row("key 2".getBytes(StandardCharsets.UTF_8));
        assertThatThrownBy(() -> tables.verifyRow(other, stored))
                .isInstanceOf(CorruptStoreException.class)
                .hasMessageContaining("key 0x6b65792032 is corrupt");
        assertThatThrownBy(() -> tables.verifyRow(key, ByteBuffer.allocate(5)))
                .isInstanceOf(CorruptStoreException.class)
                .hasMessageContaining("its checksum field has 5 bytes");
    }

    @Test
    void onlyAStateWithVersion7DataIsMarkedWithFormat4() {
        for (int dataVersion : new int[] {5, 6, 7}) {
            ByteBuffer own = ByteBuffer.allocate(StateLayout.appliedSize());
            tables.writeApplied(own, 17, dataVersion);
            assertThat(own.get(StateLayout.CHECKSUM_BYTES)).isEqualTo((byte) (dataVersion == 7 ? 4 : 3));
            assertThat(tables.readApplied(own.flip())).isEqualTo(17);
        }
    }

    @Test
    void olderFormatIsNotReportedAsCorruption() {
        ByteBuffer own = ByteBuffer.allocate(StateLayout.appliedSize());
        tables.writeApplied(own, 17, 6);
        own.flip();
        assertThat(tables.readApplied(own)).isEqualTo(17);
        own.put(4, (byte) 1);
        assertThatThrownBy(() -> tables.readApplied(own)).isInstanceOf(CorruptStoreException.class);
        CRC32C first = new CRC32C();
        first.update(own.slice(4, own.limit() - 4));
        own.putInt(0, (int) first.getValue());
        assertThatThrownBy(() -> tables.readApplied(own))
                .isNotInstanceOf(CorruptStoreException.class)
                .hasMessageStartingWith("data.mdb was written in format 1, but this build supports format 4")
                .hasMessageEndingWith(
                        "start with an empty data directory and --join to resync from the other servers.");
    }
}
