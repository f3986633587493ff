package io.balsa.benchmarks.elections;

/**
 * One node's process in an election algorithm, run by its {@link Machine}. It has no thread, and accesses time and the
 * other nodes only through the machine.
 */
interface Elector {
    /** Starts the process, at the first boot or after a crash. */
    void start();

    void receive(int from, Payload payload);

    /** Returns whether this node currently considers itself the leader. */
    boolean leads();

    /** Returns the node that this one regards as the leader, possibly itself, or 0 if there is none. */
    int leader();

    /** Returns the fencing token, which increases with each new leader, or 0 if the algorithm has none. */
    default long fence() {
        return 0;
    }
}
