package io.balsa.benchmarks.elections;

/**
 * The shared resource, such as a database, to which leaders send orders. Every node can reach it, even during a
 * partition. It models two variants at once: one executes every order, and the other rejects a fencing token smaller
 * than the greatest that it has seen.
 */
final class Resource {
    private long latestReign;
    private long unfenced;
    private long greatestFence;
    private int fencedNode;
    private long refused;
    private long throughFence;

    /** Receives an order. {@code reign} numbers the periods of leadership in the order in which they began. */
    void order(int node, long reign, long fence) {
        if (reign < latestReign) {
            unfenced++;
        }
        latestReign = Math.max(latestReign, reign);
        if (fence < greatestFence) {
            refused++;
        } else if (fence > greatestFence) {
            greatestFence = fence;
            fencedNode = node;
        } else if (fence > 0 && node != fencedNode) {
            throughFence++;
        }
    }

    /** Resets the counters, but remembers the latest leader and fencing token. */
    void begin() {
        unfenced = 0;
        refused = 0;
        throughFence = 0;
    }

    /** Returns how many orders of an earlier leader were executed after those of a later one, without fencing. */
    long unfenced() {
        return unfenced;
    }

    /** Returns how many orders fencing rejected. */
    long refused() {
        return refused;
    }

    /** Returns how many orders passed fencing because two leaders had the same token. */
    long throughFence() {
        return throughFence;
    }
}
