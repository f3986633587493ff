package io.balsa.cli.transfer;

import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.AbstractCollection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Entries in the order of their addition. The first stay in memory, and the rest go to a {@link Spool}, whose errors
 * become an {@link UncheckedIOException}. Nothing may be added once they have been read, except after {@link #clear}.
 */
final class ListingBuffer extends AbstractCollection<KeyValue> implements Closeable {
    private static final Entry.Position NO_POSITION = new Entry.Position(0, 0);

    /** The approximate heap of an entry, without its key and value. */
    private static final int ENTRY_BYTES = 160;

    private final long memoryBytesMax;
    private final List<KeyValue> first = new ArrayList<>();
    private long bytes;
    private @Nullable Spool rest;

    ListingBuffer() {
        this(Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 8));
    }

    ListingBuffer(long memoryBytesMax) {
        this.memoryBytesMax = memoryBytesMax;
    }

    @Override
    public boolean add(KeyValue entry) {
        bytes += ENTRY_BYTES + entry.key().bytes().length + entry.value().remaining();
        if (bytes <= memoryBytesMax) {
            return first.add(entry);
        }
        try {
            rest = rest == null ? new Spool() : rest;
            rest.add(encode(entry));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return true;
    }

    private static Entry encode(KeyValue entry) {
        byte[] key = entry.key().bytes();
        ByteBuffer head = ByteBuffer.allocate(4 * Long.BYTES + key.length)
                .putLong(entry.version())
                .putLong(entry.createRevision())
                .putLong(entry.modRevision())
                .putLong(entry.lease())
                .put(key);
        return new Entry(NO_POSITION, head.array(), entry.valueBytes(), entry.lease() != 0);
    }

    private static KeyValue decode(Entry entry) {
        ByteBuffer head = ByteBuffer.wrap(entry.key());
        return new KeyValue(
                Key.of(Arrays.copyOfRange(entry.key(), 4 * Long.BYTES, entry.key().length)),
                ByteBuffer.wrap(entry.value()).asReadOnlyBuffer(),
                head.getLong(),
                head.getLong(),
                head.getLong(),
                head.getLong());
    }

    @Override
    public int size() {
        return first.size() + (rest == null ? 0 : rest.size());
    }

    @Override
    public Iterator<KeyValue> iterator() {
        if (rest == null) {
            return first.iterator();
        }
        try {
            Spool.Cursor cursor = rest.read();
            return Stream.concat(
                            first.stream(), Stream.generate(() -> next(cursor)).limit(rest.size()))
                    .iterator();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static KeyValue next(Spool.Cursor cursor) {
        try {
            return decode(Objects.requireNonNull(cursor.next()));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void clear() {
        try {
            close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void close() throws IOException {
        first.clear();
        bytes = 0;
        if (rest != null) {
            rest.close();
            rest = null;
        }
    }
}
