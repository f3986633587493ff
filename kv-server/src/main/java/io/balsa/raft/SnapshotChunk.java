package io.balsa.raft;

import java.nio.ByteBuffer;

/**
 * A chunk of a snapshot, read from the sender's state.
 *
 * @param index the index of the snapshot's last entry; the same in all chunks of a transfer
 * @param offset the byte offset of this chunk in the transfer
 * @param data a non-empty, read-only buffer, from position 0 to its limit
 * @param done whether this is the last chunk
 */
public record SnapshotChunk(SnapshotTransferId transfer, long index, long offset, ByteBuffer data, boolean done) {
    public SnapshotChunk {
        Check.that(data.hasRemaining(), "an empty chunk in %s", transfer);
        data = data.isReadOnly() ? data : data.asReadOnlyBuffer();
    }

    long endOffset() {
        return offset + data.remaining();
    }
}
