package io.balsa.cli.plan;

import io.balsa.client.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Divides a series of writes into transactions that stay within the limits of {@link WritePlan}. */
final class Batches implements Consumer<Write> {
    private static final int UNCOUNTED_KEY_BYTES = 480;

    /**
     * The extra request bytes for each byte of a key that JSON must escape. An escape adds up to 5 bytes, and each key
     * appears twice in the request.
     */
    private static final int ESCAPE_BYTES = 10;

    private final int keysMax;
    private final Consumer<List<Write>> onBatch;

    private List<Write> batch = new ArrayList<>();
    private long writtenBytes;
    private long replacedBytes;
    private long count;

    Batches(int keysMax, Consumer<List<Write>> onBatch) {
        this.keysMax = keysMax;
        this.onBatch = onBatch;
    }

    /** Adds a write. If it does not fit into the current batch, first passes that on. */
    @Override
    public void accept(Write write) {
        byte[] value = write.value();
        long written = (value == null ? 0 : value.length) + extraBytes(write.key());
        if (batch.size() == keysMax
                || writtenBytes + written > WritePlan.WRITTEN_BYTES_MAX
                || replacedBytes + write.replacedBytes() > WritePlan.REPLACED_BYTES_MAX) {
            flush();
        }
        count += batch.isEmpty() ? 1 : 0;
        batch.add(write);
        writtenBytes += written;
        replacedBytes += write.replacedBytes();
    }

    /** Passes on the current batch, unless it is empty. */
    void flush() {
        if (!batch.isEmpty()) {
            onBatch.accept(batch);
        }
        batch = new ArrayList<>();
        writtenBytes = 0;
        replacedBytes = 0;
    }

    /** Returns the number of batches, including the current one. */
    long count() {
        return count;
    }

    /** Returns the bytes that a key adds to a request, beyond those that the limits allow for every key. */
    static long extraBytes(Key key) {
        byte[] text = key.bytes();
        long bytes = 2L * Math.max(0, text.length - UNCOUNTED_KEY_BYTES);
        for (byte b : text) {
            bytes += (b >= 0 && b < ' ') || b == '"' || b == '\\' ? ESCAPE_BYTES : 0;
        }
        return bytes;
    }
}
