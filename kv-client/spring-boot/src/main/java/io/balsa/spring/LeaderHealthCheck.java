package io.balsa.spring;

/**
 * Makes leadership depend on the application's health. An instance is a candidate only while all beans of this type
 * pass. If one fails repeatedly or hangs, the leader interrupts its methods and steps down, and rejoins the election
 * when the check passes again. {@link HealthCheckProperties} has the timing.
 */
@FunctionalInterface
public interface LeaderHealthCheck {
    /**
     * Checks whether this instance can do the leader's work. Each election calls this method on a dedicated thread.
     *
     * @param election the name of the election
     * @return whether this instance may lead it
     * @throws Exception to fail the check with a message, which is logged
     */
    boolean isHealthy(String election) throws Exception;
}
