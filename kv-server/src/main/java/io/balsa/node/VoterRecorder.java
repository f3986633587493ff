package io.balsa.node;

import io.balsa.raft.Membership;

/**
 * Keeps who votes where it can be read when log and state are damaged: only a server without which the other voters are a
 * majority may begin anew on an empty store. Called on the Raft thread.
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
