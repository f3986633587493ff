package io.balsa.raft;

/**
 * Identifies one snapshot transfer from a leader to a follower. IDs are unique because a term has only one leader.
 * Chunks of different transfers must never be mixed, even if they come from the same leader.
 *
 * @param term the leader's term
 * @param number the sequence number of the transfer in that term, starting at 1
 */
public record SnapshotTransferId(long term, long number) implements Comparable<SnapshotTransferId> {
    @Override
    public int compareTo(SnapshotTransferId other) {
        return term == other.term ? Long.compare(number, other.number) : Long.compare(term, other.term);
    }

    @Override
    public String toString() {
        return "transfer " + number + " of term " + term;
    }
}
