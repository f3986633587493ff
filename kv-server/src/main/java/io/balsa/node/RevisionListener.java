package io.balsa.node;

/** Receives the store's revision from the Raft loop, to wake watches. Runs on the Raft thread and must not block. */
@FunctionalInterface
public interface RevisionListener {
    RevisionListener NONE = revision -> {};

    /**
     * Reports the store's revision, at most once per loop iteration, after applying entries and before serving waiting
     * reads.
     */
    void stateAdvanced(long revision);
}
