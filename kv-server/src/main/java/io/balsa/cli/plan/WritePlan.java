package io.balsa.cli.plan;

import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The writes of a rollback or push, divided into transactions. They are kept in a temporary file, for three reasons: memory use
 * is constant, exactly what the user confirmed is applied, and a rollback can finish even if its own writes push the
 * target revision out of the history. Add all writes first, then read the transactions.
 */
public final class WritePlan implements AutoCloseable {
    /** The servers' {@code txnEntries} limit. */
    public static final int KEYS_MAX = 128;

    /**
     * The limit on the bytes that one transaction writes. Even as base64 and with keys of {@link #UNCOUNTED_KEY_BYTES}, the request stays
     * within the servers' {@code requestBytes} limit.
     */
    public static final int WRITTEN_BYTES_MAX = 1 << 20;

    /**
     * The limit on the old values that one transaction replaces. The servers discard the history if one write changes
     * over 16 MiB, which would make the change irreversible.
     */
    public static final int REPLACED_BYTES_MAX = 8 << 20;

    private static final int UNCOUNTED_KEY_BYTES = 480;
    private static final int DELETE = -1;

    /**
     * The extra request bytes for each byte of a key that JSON must escape. An escape adds up to 5 bytes, and each key
     * appears twice in the request.
     */
    private static final int ESCAPE_BYTES = 10;

    private final FileChannel file;
    private final DataOutputStream out;
    private @Nullable DataInputStream in;

    private long writes;
    private long transactions;

    // The size of the last transaction.
    private int keys;
    private long writtenBytes;
    private long replacedBytes;

    /**
     * One conditional write.
     *
     * @param expectedRevision the key's {@code modRevision} when the plan was made, or 0 if it did not exist
     * @param value null to delete the key
     * @param lease 0 for none
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared or shared.
    record Write(Key key, long expectedRevision, byte @Nullable [] value, long lease) {}

    /**
     * Creates the plan's temporary file, which only its owner can read. On Unix it is unlinked immediately, so no crash
     * leaves values behind.
     */
    public WritePlan() throws IOException {
        file = FileChannel.open(
                Files.createTempFile("balsa-plan", null),
                StandardOpenOption.READ,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE);
        out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
    }

    public long writes() {
        return writes;
    }

    public long transactions() {
        return transactions;
    }

    /**
     * Adds the write that changes a key from its current state ({@code before}) to its target state ({@code after}).
     */
    public void add(Difference difference) throws IOException {
        KeyValue current = difference.before();
        KeyValue target = difference.after();
        byte[] key = difference.key().bytes();
        long written = size(target) + escapeBytes(key) + 2L * Math.max(0, key.length - UNCOUNTED_KEY_BYTES);
        boolean fits = keys > 0
                && keys < KEYS_MAX
                && writtenBytes + written <= WRITTEN_BYTES_MAX
                && replacedBytes + size(current) <= REPLACED_BYTES_MAX;
        if (!fits) {
            transactions++;
            keys = 0;
            writtenBytes = 0;
            replacedBytes = 0;
        }
        if (writes > 0) {
            out.writeBoolean(fits);
        }
        writes++;
        keys++;
        writtenBytes += written;
        replacedBytes += size(current);

        out.writeInt(key.length);
        out.write(key);
        out.writeLong(current == null ? 0 : current.modRevision());
        out.writeLong(target == null ? 0 : target.lease());
        out.writeInt(target == null ? DELETE : size(target));
        if (target != null) {
            out.write(target.valueBytes());
        }
    }

    /** Returns the writes of the next transaction. Call it {@link #transactions} times. */
    List<Write> nextTransaction() throws IOException {
        if (in == null) {
            out.writeBoolean(false);
            out.flush();
            in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0))));
        }
        List<Write> transaction = new ArrayList<>();
        do {
            Key key = Key.of(in.readNBytes(in.readInt()));
            long expectedRevision = in.readLong();
            long lease = in.readLong();
            int size = in.readInt();
            transaction.add(new Write(key, expectedRevision, size == DELETE ? null : in.readNBytes(size), lease));
        } while (in.readBoolean()); // Whether the next write belongs to the same transaction.
        return transaction;
    }

    private static int size(@Nullable KeyValue entry) {
        return entry == null ? 0 : entry.value().remaining();
    }

    private static long escapeBytes(byte[] key) {
        long bytes = 0;
        for (byte b : key) {
            bytes += (b >= 0 && b < ' ') || b == '"' || b == '\\' ? ESCAPE_BYTES : 0;
        }
        return bytes;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
