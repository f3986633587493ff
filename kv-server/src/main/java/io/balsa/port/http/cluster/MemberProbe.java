package io.balsa.port.http.cluster;

import io.balsa.raft.NodeId;
import java.util.function.Consumer;

/** Checks a server before it is added to the cluster. Thread-safe; never blocks. */
@FunctionalInterface
public interface MemberProbe {
    /** Connects to {@code address} (host and port), and calls {@code reply} once, on any thread. */
    void probe(NodeId node, String address, long timeoutMillis, Consumer<Result> reply);

    sealed interface Result {
        /** The expected server responded, and has an empty data directory with this ID. */
        record Found(String directoryId) implements Result {}

        /** The server is unreachable or cannot be added, for the given human-readable reason. */
        record Unusable(String reason) implements Result {}
    }
}
