package io.balsa.storage.backup;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.balsa.storage.snapshot.SnapshotDecoder;
import io.balsa.storage.state.SnapshotChanges;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Reads a backup chunk by chunk. Every problem is reported as a descriptive IOException. Not thread-safe. */
public final class BackupReader implements AutoCloseable {
    private static final int CHUNK_BYTES_MAX = 1 << 20;

    private final BackupTrailer trailer = new BackupTrailer();
    private final InputStream file;
    private final DataInputStream in;
    private final BackupHead head;
    private int nextLength;

    /** Reads the header from a stream, which {@link #close} closes. */
    public BackupReader(InputStream stream) throws IOException {
        file = stream; // Not buffered: a buffer calls available(), which fails on a named pipe.
        in = new DataInputStream(new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                int count = file.read(bytes, offset, length);
                trailer.add(ByteBuffer.wrap(bytes, offset, Math.max(0, count)));
                return count;
            }
        });
        head = BackupHead.read(in);
        nextLength = length();
    }

    public static BackupReader open(Path file) throws IOException {
        InputStream stream;
        try {
            stream = Files.newInputStream(file);
        } catch (NoSuchFileException none) {
            throw new IOException("the file does not exist", none);
        } catch (AccessDeniedException denied) {
            throw new IOException("permission denied", denied);
        }
        try {
            return new BackupReader(stream);
        } catch (IOException | RuntimeException failure) {
            stream.close();
            throw failure;
        }
    }

    /** Reads only the header of a backup file. */
    public static BackupHead headOf(Path file) throws IOException {
        try (BackupReader reader = open(file)) {
            return reader.head;
        }
    }

    public BackupHead head() {
        return head;
    }

    /** Returns the next chunk, or null after the last one. */
    public @Nullable ByteBuffer next() throws IOException {
        if (nextLength == 0) {
            byte[] rest = new byte[BackupTrailer.BYTES_MAX + 1];
            int length = file.readNBytes(rest, 0, rest.length);
            if (length > 0 && !Arrays.equals(Arrays.copyOf(rest, length), trailer.finish())) {
                throw new IOException("unexpected data after the end of the backup");
            }
            return null;
        }
        byte[] chunk = new byte[nextLength];
        try {
            in.readFully(chunk);
        } catch (EOFException truncated) {
            throw truncated(truncated);
        }
        nextLength = length();
        return ByteBuffer.wrap(chunk).asReadOnlyBuffer();
    }

    /** Returns whether the chunk that {@link #next} last returned is the final one. */
    public boolean isLast() {
        return nextLength == 0;
    }

    private int length() throws IOException {
        try {
            int length = in.readInt();
            if (length < 0 || length > CHUNK_BYTES_MAX) {
                throw new IOException("the backup is corrupt: invalid chunk length " + length);
            }
            return length;
        } catch (EOFException truncated) {
            throw truncated(truncated);
        }
    }

    private static IOException truncated(EOFException cause) {
        return new IOException("the backup is truncated: unexpected end of file", cause);
    }

    /** Verifies an entire backup file and returns its number of records. */
    public static long check(Path file) throws IOException {
        try (BackupReader reader = open(file)) {
            return reader.check();
        }
    }

    /** Verifies the backup and returns its number of records. No chunk may have been read yet. */
    public long check() throws IOException {
        return readRecords((key, value) -> {});
    }

    /**
     * Reads and verifies the backup, and reports the changes that produce its state.
     *
     * @param source the backup's name in error messages
     * @param visitor receives each state key with its new value, or with null if it was removed; the last change of a
     *     key determines its state
     * @return the number of records, as for {@link #check()}
     * @throws IOException if the backup is unreadable, corrupt or truncated, possibly after some changes were reported
     */
    @CanIgnoreReturnValue
    public long replay(Path source, BiConsumer<byte[], byte @Nullable []> visitor) throws IOException {
        return readRecords(new SnapshotChanges(source, visitor));
    }

    private long readRecords(SnapshotDecoder.Sink sink) throws IOException {
        try {
            SnapshotDecoder decoder = new SnapshotDecoder(head.index(), sink);
            for (ByteBuffer chunk = next(); chunk != null; chunk = next()) {
                decoder.add(chunk);
            }
            if (!decoder.complete()) {
                throw new IOException("the backup is truncated: the end marker is missing");
            }
            return decoder.records();
        } catch (SnapshotDecoder.RefusedException corrupt) {
            throw new IOException("the backup is corrupt: " + corrupt.getMessage(), corrupt);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
