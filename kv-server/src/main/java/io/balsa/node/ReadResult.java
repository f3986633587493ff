package io.balsa.node;

import io.balsa.kv.QueryResult;
import io.balsa.raft.NodeId;
import org.jspecify.annotations.Nullable;

/** The result of a read. */
public sealed interface ReadResult {
    /**
     * The read was served from this server's state.
     *
     * @param consistency the requested level, or {@link Consistency#LINEARIZABLE} if a lease read found no valid lease
     * @param arrivalRevision the revision at the read index. It includes every write that completed before the read began,
     *     but unlike the result's revision, none that committed while the read awaited its quorum. If it is not known,
     *     this is the result's revision
     */
    record Served(
            QueryResult result,
            Consistency consistency,
            @Nullable NodeId leader,
            long term,
            long arrivalRevision) implements ReadResult {
        public Served(QueryResult result, Consistency consistency, @Nullable NodeId leader, long term) {
            this(result, consistency, leader, term, result.revision());
        }
    }

    record Refused(Refusal reason, @Nullable NodeId leader, long term) implements ReadResult {}
}
