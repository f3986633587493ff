package io.balsa.node;

import io.balsa.raft.Membership;

/**
 * Records the voters outside the log and the state, because a corrupt server may restart empty only if the other voters
 * form a majority. Called on the Raft thread.
 */
public interface VoterRecorder {
    /** Keeps nothing. */
    VoterRecorder NONE = new VoterRecorder() {
        @Override
        public void note(Membership membership) {}

        @Override
        public void awaitNoted() {}
    };

    /** Begins to write them down; returns at once. */
    void note(Membership membership);

    /**
     * Returns once the last note is durable, or has failed. Before that this server must acknowledge no entry: a change of the
     * voters that was committed without its acknowledgement has a majority without it.
     */
    void awaitNoted();
}
