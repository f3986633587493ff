package io.balsa.benchmarks.elections;

/** Observes a simulation, for printing or drawing it. All times are virtual, in microseconds. */
interface Trace {
    Trace NONE = new Trace() {};

    /** Called just before the first fault. */
    default void strikes(long atMicros) {}

    /** Called for a notable event on a node. */
    default void note(long atMicros, int node, String what) {}

    /**
     * Called when a message is sent.
     *
     * @param arrivesAtMicros its arrival time, or {@link Network#NEVER} if it is lost
     */
    default void sent(long atMicros, int from, int to, Payload payload, long arrivesAtMicros) {}

    /** Called after each event on a machine, since its state may have changed. */
    default void looked(long atMicros, Machine machine) {}

    /** Called when the cluster gains or loses a single leader that a majority follows. */
    default void turned(long atMicros, boolean isWell) {}
}
