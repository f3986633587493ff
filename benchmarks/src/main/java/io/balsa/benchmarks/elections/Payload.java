package io.balsa.benchmarks.elections;

/** The immutable content of a message. Its {@code toString} labels the arrow in a {@link Picture}. */
interface Payload {
    /** Returns whether this is periodic traffic, such as a heartbeat, which does not count as an election message. */
    default boolean isRoutine() {
        return false;
    }
}
