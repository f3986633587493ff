package io.balsa.tools.compatibility.outages;

/** What happens to the servers, or between them and the clients. */
enum Fault {
    HEALTHY,
    /** The leader's responses arrive 2 s late. */
    SLOW,
    /** The leader is paused, and the others elect a new one. */
    HUNG,
    /** The leader is killed, and the others elect a new one. */
    KILLED,
    /** No data passes between the clients and the leader, which remains the leader. */
    CUT,
    /** Both followers are killed. */
    NO_QUORUM,
    /** All servers are killed. */
    DOWN;

    boolean stopsTheCluster() {
        return this == NO_QUORUM || this == DOWN;
    }
}
