package io.balsa.benchmarks.jmh;

/** The operations of {@link ClusterBenchmark}. */
public enum Operation {
    PUT(1),
    /** A linearizable get. */
    GET(0),
    /** A compare-and-set that succeeds. */
    CAS(1),
    /** A transaction with one condition and two puts. */
    TXN(1),
    /** The acquisition and release of a free lock. */
    LOCK(2);

    /** How much one operation increases the store's revision. */
    final int revisions;

    Operation(int revisions) {
        this.revisions = revisions;
    }
}
