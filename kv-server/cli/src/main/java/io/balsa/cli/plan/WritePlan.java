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
import java.util.function.Consumer;

/**
 * The writes of a rollback, push or import. They are kept in a temporary file, for three reasons: memory use
 * is constant, exactly what the user confirmed is applied, and a rollback can finish even if its own writes push the
 * target revision out of the history. Add all writes first, then read them.
 */
public final class WritePlan implements AutoCloseable {
    /** The servers' {@code txnEntries} limit. */
    public static final int KEYS_MAX = 128;

    /**
     * The limit on the bytes that one transaction writes. Even as base64 and with keys of 480 bytes, the request stays
     * within the servers' {@code requestBytes} limit.
     */
    public static final int WRITTEN_BYTES_MAX = 1 << 20;

    /**
     * The limit on the old values that one transaction replaces. While history is on, the servers reject a write
     * that changes over 16 MiB.
     */
    public static final int REPLACED_BYTES_MAX = 8 << 20;

    /** The limits of one transaction, for messages. */
    public static final String LIMITS = KEYS_MAX + " keys, " + (WRITTEN_BYTES_MAX >> 20) + " MiB of new values and "
            + (REPLACED_BYTES_MAX >> 20) + " MiB of replaced values";

    private static final int DELETE = -1;

    private final FileChannel file;
    private final DataOutputStream out;
    private final Batches batches = new Batches(KEYS_MAX, batch -> {});

    private long writes;
    private boolean hasPuts;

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

    boolean onlyDeletes() {
        return !hasPuts;
    }

    /** Returns the number of transactions that the writes need without {@link Markers}. */
    public long transactions() {
        return batches.count();
    }

    /**
     * Adds the write that changes a key from its current state ({@code before}) to its target state ({@code after}).
     */
    public void add(Difference difference) throws IOException {
        KeyValue current = difference.before();
        KeyValue target = difference.after();
        add(new Write(
                difference.key(),
                current == null ? 0 : current.modRevision(),
                current == null ? 0 : current.value().remaining(),
                target == null ? null : target.valueBytes(),
                target == null ? 0 : target.lease()));
    }

    /** Adds a put without a lease. {@code expectedRevision} is 0 if the key does not exist. */
    public void addPut(Key key, long expectedRevision, int replacedBytes, byte[] value) throws IOException {
        add(new Write(key, expectedRevision, replacedBytes, value, 0));
    }

    private void add(Write write) throws IOException {
        byte[] value = write.value();
        batches.accept(write);
        writes++;
        hasPuts |= value != null;

        byte[] key = write.key().bytes();
        out.writeInt(key.length);
        out.write(key);
        out.writeLong(write.expectedRevision());
        out.writeInt(write.replacedBytes());
        out.writeLong(write.lease());
        out.writeInt(value == null ? DELETE : value.length);
        if (value != null) {
            out.write(value);
        }
    }

    /** Reads the writes in the order in which they were added. */
    void forEach(Consumer<Write> action) throws IOException {
        out.flush();
        DataInputStream in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0))));
        for (long i = 0; i < writes; i++) {
            Key key = Key.of(in.readNBytes(in.readInt()));
            long expectedRevision = in.readLong();
            int replacedBytes = in.readInt();
            long lease = in.readLong();
            int size = in.readInt();
            action.accept(new Write(
                    key, expectedRevision, replacedBytes, size == DELETE ? null : in.readNBytes(size), lease));
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
