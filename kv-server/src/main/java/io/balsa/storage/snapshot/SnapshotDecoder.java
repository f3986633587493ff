package io.balsa.storage.snapshot;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Decodes the output of {@link SnapshotEncoder} chunk by chunk, and rejects corrupt or out-of-order chunks. Not
 * thread-safe.
 */
public final class SnapshotDecoder {
    private static final int VALUE_BYTES_MAX = 64 << 20;

    /** Thrown for a corrupt or out-of-order chunk. The entire snapshot must then be discarded. */
    public static final class RefusedException extends Exception {
        private static final long serialVersionUID = 1;

        public RefusedException(String message) {
            super(message);
        }
    }

    /** Receives the decoded records in order. */
    public interface Sink {
        void record(byte[] key, byte[] value);
    }

    private final long index;
    private final Sink sink;
    private byte[] unread = new byte[0];
    private int previousChecksum;
    private long offset;
    private long records;
    private boolean headerRead;
    private boolean complete;

    /** @param index the last included log index that the snapshot's header must contain */
    public SnapshotDecoder(long index, Sink sink) {
        this.index = index;
        this.sink = sink;
    }

    /** Returns whether the complete snapshot, including its end marker, has been decoded. */
    public boolean complete() {
        return complete;
    }

    public long records() {
        return records;
    }

    /** Decodes the next chunk and passes each completed record to the sink. */
    public void add(ByteBuffer data) throws RefusedException {
        ByteBuffer chunk = data.duplicate();
        if (chunk.remaining() <= SnapshotEncoder.CHUNK_HEADER_BYTES || complete) {
            throw new RefusedException("invalid chunk size of " + chunk.remaining() + " bytes after " + this);
        }
        int checksum = chunk.getInt();
        if (checksum != SnapshotEncoder.checksum(previousChecksum, data.duplicate())) {
            throw new RefusedException("a chunk is corrupt or out of sequence (invalid checksum) after " + this);
        }
        if (chunk.getLong() != offset) {
            throw new RefusedException("unexpected chunk offset after " + this);
        }
        previousChecksum = checksum;
        offset += chunk.remaining();
        int kept = unread.length;
        unread = Arrays.copyOf(unread, kept + chunk.remaining());
        chunk.get(unread, kept, chunk.remaining());
        parse();
    }

    private void parse() throws RefusedException {
        ByteBuffer in = ByteBuffer.wrap(unread);
        boolean more = headerRead || header(in);
        while (more && !complete) {
            more = recordOrEnd(in);
        }
        if (complete && in.hasRemaining()) {
            throw new RefusedException(in.remaining() + " unexpected bytes after the end marker (read " + this + ")");
        }
        unread = Arrays.copyOfRange(unread, in.position(), unread.length);
    }

    private boolean header(ByteBuffer in) throws RefusedException {
        if (in.remaining() < SnapshotEncoder.STREAM_HEADER_BYTES) {
            return false;
        }
        byte version = in.get();
        long declared = in.getLong();
        if (version != SnapshotEncoder.VERSION) {
            throw new RefusedException("unsupported snapshot format " + version + "; this server supports format "
                    + SnapshotEncoder.VERSION + ". Run the same version of Balsa on all servers.");
        }
        if (declared != index) {
            throw new RefusedException("the snapshot has index " + declared + ", expected " + index);
        }
        headerRead = true;
        return true;
    }

    /** Decodes the next record or the end marker. Returns false if more bytes are needed. */
    private boolean recordOrEnd(ByteBuffer in) throws RefusedException {
        int start = in.position();
        if (in.remaining() < 10) { // The size of the end marker. A complete stream always has at least this much left.
            return false;
        }
        int keyBytes = in.getShort() & 0xffff;
        if (keyBytes == 0) {
            long declared = in.getLong();
            if (declared != records) {
                throw new RefusedException("the snapshot declares " + declared + " records but contains " + records);
            }
            complete = true;
            return true;
        }
        int valueBytes = in.getInt();
        if (valueBytes < 0 || valueBytes > VALUE_BYTES_MAX) {
            throw new RefusedException(
                    "invalid value length of " + Integer.toUnsignedString(valueBytes) + " bytes after " + this);
        }
        if (in.remaining() < keyBytes + valueBytes) {
            in.position(start);
            return false;
        }
        byte[] key = new byte[keyBytes];
        byte[] value = new byte[valueBytes];
        in.get(key).get(value);
        sink.record(key, value);
        records++;
        return true;
    }

    @Override
    public String toString() {
        return records + " records and " + offset + " bytes";
    }
}
