package io.balsa.cli.transfer;

import io.balsa.base.arguments.Arguments;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Entries in a temporary file, which is written once and can then be read repeatedly. Only its owner can read it, and on
 * Unix it is unlinked as soon as it is open, so a killed command leaves nothing behind.
 */
final class Spool implements Closeable {
    private static final int BUFFER_BYTES = 16 << 10;

    private final FileChannel file;
    private final DataOutputStream out;
    private int size;

    Spool() throws IOException {
        try {
            file = FileChannel.open(
                    Files.createTempFile(directory(), "balsa-transfer", null),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException failure) {
            throw unwritable(failure);
        }
        out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file), BUFFER_BYTES));
    }

    private static Path directory() {
        String chosen = System.getenv().getOrDefault("TMPDIR", "");
        return Arguments.file(chosen.isEmpty() ? System.getProperty("java.io.tmpdir") : chosen);
    }

    private static IOException unwritable(IOException cause) {
        return new IOException(
                "cannot write a temporary file in " + directory() + " (" + cause
                        + "); set TMPDIR to a directory with enough free space",
                cause);
    }

    int size() {
        return size;
    }

    void add(Entry entry) throws IOException {
        try {
            out.writeInt(entry.position().line());
            out.writeInt(entry.position().number());
            out.writeInt(entry.key().length);
            out.write(entry.key());
            out.writeInt(entry.value().length);
            out.write(entry.value());
            out.writeBoolean(entry.leased());
        } catch (IOException failure) {
            throw unwritable(failure);
        }
        size++;
    }

    void forEach(Entry.Sink sink) throws IOException {
        Cursor cursor = read();
        for (Entry entry = cursor.next(); entry != null; entry = cursor.next()) {
            sink.accept(entry);
        }
    }

    /** Starts reading at the first entry, which invalidates earlier cursors. No entries may be added afterwards. */
    Cursor read() throws IOException {
        try {
            out.flush();
        } catch (IOException failure) {
            throw unwritable(failure);
        }
        return new Cursor(Channels.newInputStream(file.position(0)), size);
    }

    /** Reads the entries in the order in which they were added. */
    static final class Cursor {
        private final DataInputStream in;
        private int remaining;

        private Cursor(InputStream bytes, int size) {
            in = new DataInputStream(new BufferedInputStream(bytes, BUFFER_BYTES));
            remaining = size;
        }

        /** Returns the next entry, or null after the last one. */
        @Nullable
        Entry next() throws IOException {
            if (remaining == 0) {
                return null;
            }
            remaining--;
            Entry.Position position = new Entry.Position(in.readInt(), in.readInt());
            return new Entry(position, bytes(in), bytes(in), in.readBoolean());
        }
    }

    private static byte[] bytes(DataInputStream in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return bytes;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
