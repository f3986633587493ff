package io.balsa.api.cluster;

import io.balsa.admission.node.LeaderTransfer;
import io.balsa.health.Observations;
import io.balsa.node.Node;
import io.balsa.raft.NodeId;
import java.util.List;
import java.util.function.Consumer;

/** Queries other servers and forwards requests to the leader. Thread-safe; never blocks. */
public interface RemoteServers {
    /** Has {@code server} tell of itself, as {@code Api.report} does; calls {@code reply} once, on any thread. */
    void ask(NodeId server, Consumer<Answer> reply);

    /** Returns the processes that this server rejects because another process has their ID. */
    default List<Observations.Duplicate> duplicates() {
        return List.of();
    }

    /** Queries the {@link #duplicates} of another server. Calls {@code reply} once, with none if there is no response. */
    default void askForDuplicates(NodeId server, Consumer<List<Observations.Duplicate>> reply) {
        reply.accept(List.of());
    }

    /** Returns this server's node, wrapped so that it forwards to the leader what only the leader can execute. */
    Node forwardingNode();

    /** Returns the equivalent for leadership transfers. */
    LeaderTransfer forwardingTransfer();

    /** What came of asking. */
    sealed interface Answer {
        /** The server answered, with {@code json}: an object, to be passed on as it is. */
        @SuppressWarnings("ArrayRecordComponent") // Never compared.
        record Told(byte[] json) implements Answer {}

        /** {@code reason} is for people. */
        record Unreachable(String reason) implements Answer {}
    }
}
