package io.balsa.api.cluster;

import io.balsa.journal.Election;
import io.balsa.journal.JournalQuery;
import io.balsa.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Queries the election journals of all peers in parallel. Responses arrive on any thread; read the results only after
 * the last one.
 */
final class JournalCollector {
    private final List<Election> elections;
    private final Map<NodeId, String> unreachable = new TreeMap<>();
    private int pending;

    JournalCollector(List<Election> own, int peers) {
        this.elections = new ArrayList<>(own);
        this.pending = peers + 1;
    }

    /** Queries all peers, and calls {@code ended} once, on any thread, when all have responded or failed. */
    void queryAll(ElectionJournals journals, List<NodeId> peers, JournalQuery query, Runnable ended) {
        for (NodeId peer : peers) {
            journals.queryPeer(peer, query, result -> {
                if (record(peer, result)) {
                    ended.run();
                }
            });
        }
        if (countDown()) {
            ended.run();
        }
    }

    private synchronized boolean record(NodeId peer, ElectionJournals.Result result) {
        if (result instanceof ElectionJournals.Result.Known known) {
            elections.addAll(known.elections());
        } else if (result instanceof ElectionJournals.Result.Unreachable failed) {
            unreachable.put(peer, failed.reason());
        }
        return countDown();
    }

    private synchronized boolean countDown() {
        pending--;
        return pending == 0;
    }

    synchronized List<Election> elections() {
        return elections;
    }

    /** Returns the servers that did not respond, with the reasons. */
    synchronized Map<NodeId, String> unreachable() {
        return unreachable;
    }
}
