package io.balsa.spring;

/**
 * An application event that reports a change of this instance's leadership. The events of one election are published in
 * order on a dedicated thread, and each {@link LeadershipGainedEvent} is followed by one {@link LeadershipLostEvent}.
 */
public sealed interface LeadershipEvent permits LeadershipGainedEvent, LeadershipLostEvent {
    /** {@return the name of the election} */
    String election();

    /** {@return the fencing token of the leadership that was gained or lost} */
    long fence();
}
