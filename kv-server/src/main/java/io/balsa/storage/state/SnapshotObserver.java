package io.balsa.storage.state;

import io.balsa.raft.SnapshotTransferId;

/** Observes snapshot transfers on the sending and receiving threads. Must be thread-safe. */
public interface SnapshotObserver {
    SnapshotObserver NONE = new SnapshotObserver() {};

    /** Called when a chunk was read for sending. The snapshot includes the entries up to {@code index}. */
    default void chunkRead(SnapshotTransferId transfer, long index, int bytes) {}

    /** Called when a snapshot has been read completely, with the time since it was opened. */
    default void allRead(SnapshotTransferId transfer, long index, long bytes, long nanos) {}

    /** Called when an outgoing transfer is aborted before its snapshot was read completely. */
    default void readEnded(SnapshotTransferId transfer, long index, long bytes, String reason) {}

    default void backupAborted(long index, long bytes, String reason) {}

    default void chunkStored(SnapshotTransferId transfer, int bytes) {}

    /** Called when a received snapshot is complete and durable, with the time since its first chunk arrived. */
    default void allStored(SnapshotTransferId transfer, long index, long records, long bytes, long nanos) {}

    /** Called when an incoming snapshot is rejected, because it is invalid or cannot be stored. */
    default void rejected(SnapshotTransferId transfer, String reason) {}
}
