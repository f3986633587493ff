package io.balsa.storage.state;

import io.balsa.kv.machine.BackupRedaction;
import io.balsa.node.StorageException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.LongPredicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites segments for a backup, so that it has no deleted or overwritten values. A segment keeps its number even if
 * it becomes empty, because a gap means corruption. Not thread-safe.
 */
final class BackupSegments {
    private final Path file;
    private final LiveRecords.View view;
    private final Segment segment;
    private final BackupRedaction redaction = new BackupRedaction();
    private final CRC32C crc = new CRC32C();
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private long records;

    BackupSegments(Path file, LiveRecords.View view) {
        this.file = file;
        this.view = view;
        this.segment = new Segment(file);
    }

    /** Verifies a segment, and returns a copy with only its live records. */
    byte[] rewrite(long number, ByteBuffer stored) {
        segment.open(number, stored);
        LongPredicate live = view.liveIn(number);
        ByteBuffer copy = begin(stored.limit());
        // Adjacent records that stay unchanged are copied together.
        int runStart = Segment.HEADER_BYTES;
        while (segment.next()) {
            boolean isLive = live.test(segment.location());
            records += isLive ? 1 : 0;
            if (!isLive || BackupRedaction.concerns(segment.key(), segment.keyBytes())) {
                int at = Segment.offsetOf(segment.location());
                append(copy, stored, runStart, at);
                runStart = at + segment.recordBytes();
                if (isLive) {
                    byte[] key = Arrays.copyOf(segment.key(), segment.keyBytes());
                    Segment.write(copy, key, redaction.redact(key, segment.value()), crc);
                }
            }
        }
        append(copy, stored, runStart, stored.limit());
        return seal(number, copy);
    }

    private static void append(ByteBuffer copy, ByteBuffer stored, int from, int to) {
        if (from < to) {
            copy.put(copy.position(), stored, from, to - from).position(copy.position() + to - from);
        }
    }

    /** Returns the additional last segment, which corrects the state's hash, or null if none is needed. */
    byte @Nullable [] finish(long number) {
        if (records != view.records()) {
            throw new StorageException(file + ": the backup has " + records + " of " + view.records() + " records");
        }
        byte[] hash = redaction.correctedHashRecord();
        if (hash == null) {
            return null;
        }
        byte[] key = BackupRedaction.hashKey();
        ByteBuffer last = begin(Segment.HEADER_BYTES + Segment.sizeOf(key, hash.length));
        Segment.write(last, key, hash, crc);
        return seal(number, last);
    }

    private ByteBuffer begin(int bytesMax) {
        if (buffer.capacity() < bytesMax) {
            buffer = ByteBuffer.allocate(bytesMax).order(ByteOrder.LITTLE_ENDIAN);
        }
        return buffer.clear().position(Segment.HEADER_BYTES);
    }

    private byte[] seal(long number, ByteBuffer written) {
        Segment.writeHeader(written.flip(), number, crc);
        byte[] bytes = new byte[written.limit()];
        written.get(0, bytes);
        return bytes;
    }
}
