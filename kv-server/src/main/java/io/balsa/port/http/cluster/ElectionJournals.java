package io.balsa.port.http.cluster;

import io.balsa.raft.NodeId;
import io.balsa.report.elections.Election;
import io.balsa.report.elections.JournalQuery;
import java.util.List;
import java.util.function.Consumer;

/** Provides the election journals of this server and its peers. Thread-safe; never blocks. */
public interface ElectionJournals {
    /** Returns the elections that this server has recorded, oldest first. */
    List<Election> localElections();

    /** Returns the last term in which leadership was transferred to this server, or 0. */
    default long transferTerm() {
        return 0;
    }

    /** Queries another server's journal. Calls {@code reply} once, on any thread. */
    void queryPeer(NodeId peer, JournalQuery query, Consumer<Result> reply);

    /** The result of querying another server's journal. */
    sealed interface Result {
        record Known(List<Election> elections) implements Result {}

        /** The server did not respond, for the given human-readable reason. */
        record Unreachable(String reason) implements Result {}
    }
}
