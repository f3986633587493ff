package io.balsa.storage.state;

import io.balsa.storage.snapshot.SnapshotDecoder;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the segments of a snapshot without opening a store. Segments may contain obsolete records, so the result is
 * a sequence of changes, in which the last change of each key determines its state. A corrupt segment causes a
 * {@code CorruptStoreException}.
 */
public final class SnapshotChanges implements SnapshotDecoder.Sink {
    private final StateLayout layout;
    private final Segment segment;
    private final BiConsumer<byte[], byte @Nullable []> visitor;

    /**
     * @param file the source of the snapshot, for error messages
     * @param visitor receives each key with its new value, or with null if it was removed, oldest change first
     */
    public SnapshotChanges(Path file, BiConsumer<byte[], byte @Nullable []> visitor) {
        this.layout = new StateLayout(file);
        this.segment = new Segment(file);
        this.visitor = visitor;
    }

    @Override
    public void record(byte[] key, byte[] value) {
        ByteBuffer storedKey = ByteBuffer.wrap(key);
        if (StateLayout.isRow(storedKey)) {
            return; // Skip the sorted key list, which contains no values.
        }
        segment.open(layout.segmentOf(storedKey), ByteBuffer.wrap(value));
        while (segment.next()) {
            visitor.accept(
                    Arrays.copyOf(segment.key(), segment.keyBytes()), segment.isRemoval() ? null : segment.value());
        }
    }
}
