package io.balsa.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * The leader's linearizable reads that await confirmation (thesis §6.4). A read records the commit index when it
 * arrives. It is confirmed once a majority acknowledges a heartbeat that was sent later, which proves that no newer
 * leader existed when the read arrived. One heartbeat round confirms all earlier reads.
 */
final class PendingReads {
    /** A read index request from this server or a follower. */
    record Read(NodeId from, long id, long readIndex) {}

    private record Waiting(Read read, long round) {}

    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private boolean roundWanted;
    private long round;

    long round() {
        return round;
    }

    void add(Read read) {
        waiting.add(new Waiting(read, round + 1));
        roundWanted = true;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    boolean roundWanted() {
        return roundWanted;
    }

    /** Requests a new heartbeat round and returns its number. */
    long nextRound() {
        roundWanted = true;
        return round + 1;
    }

    /** Starts a new round, whose heartbeats confirm all reads added so far. */
    void startRound() {
        round++;
        roundWanted = false;
    }

    /** Removes and returns the confirmed reads, given the last round that is confirmed for each requester. */
    List<Read> confirmed(ToLongFunction<NodeId> confirmedRound) {
        List<Read> confirmed = new ArrayList<>();
        while (!waiting.isEmpty()
                && waiting.peek().round()
                        <= confirmedRound.applyAsLong(waiting.peek().read().from())) {
            confirmed.add(waiting.remove().read());
        }
        return confirmed;
    }
}
