package io.balsa.spring;

import io.balsa.client.Held;
import io.balsa.spring.internal.election.Term;
import io.balsa.spring.internal.job.ScheduledRun;
import java.time.Instant;

/**
 * Provides the leadership under which the current thread runs. It is available in a {@link LeaderOnly} method, in a
 * task of {@link LeaderElections#runIfLeader}, and in a synchronous listener of {@link LeadershipGainedEvent}.
 *
 * <p>The result stays the same for a whole run, even if leadership is lost. A late write therefore carries the old
 * fencing token and is rejected.
 */
public final class LeaderContext {
    private LeaderContext() {}

    /**
     * Returns the leadership, for use with {@link io.balsa.client.CallOption#fence(Held)}. Do not close it.
     *
     * @return the lock that represents the leadership
     * @throws IllegalStateException if the current thread does not run as a leader
     */
    public static Held held() {
        return Term.ofCurrentThread()
                .orElseThrow(() -> new IllegalStateException("The current thread is not running a @LeaderOnly method."
                        + " Call the method through its Spring bean, and pass LeaderContext.held() to other threads"
                        + " as an argument."))
                .held();
    }

    /**
     * Returns the fencing token, which is greater than that of every previous leader of the election.
     *
     * @return the fencing token
     * @throws IllegalStateException if the current thread does not run as a leader
     */
    public static long fence() {
        return held().fence();
    }

    /**
     * Returns the time for which the current run was scheduled. A late run and a repetition by
     * {@link LeaderOnly#catchUp} keep their original time, so it can serve as an idempotency key.
     *
     * @return the scheduled time
     * @throws IllegalStateException if the scheduler has not started the current run, or the method is {@code @Async}
     */
    public static Instant scheduledTime() {
        return ScheduledRun.ofCurrentThread()
                .orElseThrow(() -> new IllegalStateException("The current thread is not in a scheduled run of a"
                        + " @LeaderOnly method. Direct calls and @Async methods have no scheduled time."))
                .scheduled();
    }
}
