package io.balsa.port.http.cluster;

import io.balsa.base.json.JsonObject;
import io.balsa.node.LeaderTransfer;
import io.balsa.node.Node;
import io.balsa.raft.NodeId;
import io.balsa.report.health.Observations;
import java.util.List;
import java.util.function.Consumer;

/** Queries other servers and forwards requests to the leader. Thread-safe; never blocks. */
public interface RemoteServers {
    /** Requests the status report of {@code server} ({@code Api.report}). Calls {@code reply} once, on any thread. */
    void requestReport(NodeId server, Consumer<Result> reply);

    /** Returns a report that {@code server} has sent in the last few seconds, or an empty object. */
    default JsonObject recentReport(NodeId server) {
        return JsonObject.EMPTY;
    }

    /** Returns for how long {@code server} says that it has been stuck, or 0 if it does not. */
    default long stalledMillisOf(NodeId server) {
        return 0;
    }

    /** Returns the processes that this server rejects because another process has their ID. */
    default List<Observations.Duplicate> duplicates() {
        return List.of();
    }

    /** Queries another server's {@link #duplicates}. Calls {@code reply} once, with an empty list after a failure. */
    default void requestDuplicates(NodeId server, Consumer<List<Observations.Duplicate>> reply) {
        reply.accept(List.of());
    }

    /** Returns this server's node, wrapped so that it forwards to the leader what only the leader can execute. */
    Node forwardingNode();

    LeaderTransfer forwardingTransfer();

    /** The result of a status request. */
    sealed interface Result {
        /** The server's status report, a JSON object that is relayed unchanged. */
        @SuppressWarnings("ArrayRecordComponent") // Never compared.
        record Reported(byte[] json) implements Result {}

        /** The server did not respond, for the given human-readable reason. */
        record Unreachable(String reason) implements Result {}
    }
}
