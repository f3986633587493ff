package io.balsa.api.cluster;

import io.balsa.raft.NodeId;
import java.util.function.Consumer;

/** Checks a server before it is added to the cluster. Thread-safe; never blocks. */
@FunctionalInterface
public interface MemberProbe {
    /** Dials {@code address} (host and port), and calls {@code reply} once, on any thread. */
    void probe(NodeId node, String address, long timeoutMillis, Consumer<Answer> reply);

    /** What was there. */
    sealed interface Answer {
        /** The server, with an empty data directory of this id. */
        record Found(String directoryId) implements Answer {}

        /** Something else, or nothing; {@code reason} is for people. */
        record Unusable(String reason) implements Answer {}
    }
}
