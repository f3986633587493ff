package io.balsa.storage.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.node.CorruptStoreException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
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
    void stateIsWrittenInFormat4AndAChangedFormatByteIsCorruption() {
        ByteBuffer own = ByteBuffer.allocate(StateLayout.appliedSize());
        tables.writeApplied(own, 17);
        assertThat(own.get(StateLayout.CHECKSUM_BYTES)).isEqualTo((byte) 4);
        assertThat(tables.readApplied(own.flip())).isEqualTo(17);
        own.put(StateLayout.CHECKSUM_BYTES, (byte) 3);
        assertThatThrownBy(() -> tables.readApplied(own)).isInstanceOf(CorruptStoreException.class);
    }
}
