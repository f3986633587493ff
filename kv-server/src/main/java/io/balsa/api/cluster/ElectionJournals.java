package io.balsa.api.cluster;

import io.balsa.leadership.Election;
import io.balsa.leadership.JournalQuery;
import io.balsa.raft.NodeId;
import java.util.List;
import java.util.function.Consumer;

/** Provides the election journals of this server and its peers. Thread-safe; never blocks. */
public interface ElectionJournals {
    /** What this server knows, oldest first. */
    List<Election> own();

    /** Asks another server; calls {@code reply} once, on any thread. */
    void ask(NodeId peer, JournalQuery question, Consumer<Answer> reply);

    /** What came of it. */
    sealed interface Answer {
        record Known(List<Election> elections) implements Answer {}

        /** {@code reason} is for people. */
        record Unreachable(String reason) implements Answer {}
    }
}
