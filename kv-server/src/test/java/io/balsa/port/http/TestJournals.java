package io.balsa.port.http;

import io.balsa.port.http.cluster.ElectionJournals;
import io.balsa.raft.NodeId;
import io.balsa.report.elections.Election;
import io.balsa.report.elections.JournalQuery;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Fake election journals of a cluster. Each peer responds on a separate thread. */
public final class TestJournals implements ElectionJournals {
    public volatile List<Election> own = List.of();
    /** The peers' journals. A peer without an entry is unreachable. */
    public final Map<NodeId, List<Election>> others = new ConcurrentHashMap<>();

    @Override
    public List<Election> localElections() {
        return own;
    }

    @Override
    public void queryPeer(NodeId peer, JournalQuery query, Consumer<Result> reply) {
        List<Election> known = others.get(peer);
        Result result =
                known == null ? new Result.Unreachable("it is not connected") : new Result.Known(query.select(known));
        new Thread(() -> reply.accept(result), "journal of " + peer).start();
    }

    void clear() {
        own = List.of();
        others.clear();
    }
}
