package io.balsa.storage.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.fuzz.FuzzTest;
import io.balsa.storage.snapshot.SnapshotEncoder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Files that somebody gives to {@code balsa restore}: refused with a reason, or whole to the last byte. */
final class BackupFuzzTest implements FuzzTest {
    @Override
    public List<byte[]> examples() throws IOException {
        return List.of(backup(0), backup(5));
    }

    private static byte[] backup(int records) throws IOException {
        SnapshotEncoder encoder = new SnapshotEncoder(
                new SnapshotEncoder.Source() {
                    private int number;

                    @Override
                    public byte @Nullable [] nextKey() {
                        return ++number > records ? null : new byte[] {(byte) number};
                    }

                    @Override
                    public byte[] value() {
                        return new byte[number];
                    }
                },
                57,
                50);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.write(new BackupHead("test", "", 57, Instant.EPOCH, false).line().array());
        while (!encoder.done()) {
            ByteBuffer chunk = encoder.next();
            out.writeInt(chunk.remaining());
            while (chunk.hasRemaining()) {
                out.write(chunk.get());
            }
        }
        out.writeInt(0);
        return bytes.toByteArray();
    }

    @Override
    public void check(byte[] input) {
        try (BackupReader backup = new BackupReader(new ByteArrayInputStream(input))) {
            assertThat(backup.check()).isNotNegative();
            assertThat(backup.isLast()).isTrue();
        } catch (IOException refused) {
            assertThat(refused.getMessage()).isNotEmpty();
        }
    }
}
