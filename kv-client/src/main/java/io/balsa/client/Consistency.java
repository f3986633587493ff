package io.balsa.client;

/** The consistency level of a read. */
public enum Consistency {
    /** Reflects every write that was acknowledged before the read began, on any server. */
    LINEARIZABLE,
    /**
     * Like {@link #LINEARIZABLE}, but a leader with a read lease responds without contacting the followers. This
     * requires the server option {@code --read-leases}, and assumes that clock rates are accurate to within 10%.
     * Without a read lease, and on followers, the read is served as {@link #LINEARIZABLE}. The client sends these reads
     * to the leader if it is known.
     */
    LEASE,
    /**
     * Reads the local state of one server. This is fast and works without a leader, but the result can be arbitrarily
     * old.
     */
    STALE
}
