package io.balsa.storage.state;

import io.balsa.raft.SnapshotTransferId;

/** Observes snapshot transfers on the sending and receiving threads. Must be thread-safe. */
public interface SnapshotObserver {
    /** Looks away. */
    SnapshotObserver NONE = new SnapshotObserver() {};

    /** A chunk was read to be sent; the snapshot includes entries up to {@code index}. */
    default void chunkRead(SnapshotTransferId transfer, long index, int bytes) {}

    /** All of a snapshot was read, {@code nanos} after it was opened. */
    default void allRead(SnapshotTransferId transfer, long index, long bytes, long nanos) {}

    /** A transfer ended before all of its snapshot was read. */
    default void readEnded(SnapshotTransferId transfer, long index, long bytes, String reason) {}

    /** A chunk was stored. */
    default void chunkStored(SnapshotTransferId transfer, int bytes) {}

    /** A whole snapshot is durable, {@code nanos} after its first chunk came. */
    default void allStored(SnapshotTransferId transfer, long index, long records, long bytes, long nanos) {}

    /** A snapshot that came in cannot be used. */
    default void refused(SnapshotTransferId transfer, String reason) {}
}
