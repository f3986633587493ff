package io.balsa.client;

import io.balsa.client.internal.recipe.HealthMonitor;
import io.balsa.client.internal.support.TimeLimit;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;

/**
 * A condition for taking part in a {@link LeaderElection}. Without one, a deadlocked process leads for as long as it
 * lives. This class is immutable and thread-safe.
 *
 * <pre>{@code
 * HealthCheck check = HealthCheck.of(() -> {
 *     try (Connection connection = dataSource.getConnection()) {
 *         return connection.isValid(1);
 *     }
 * });
 * LeaderElection election = client.elect("scheduler", "10.0.0.7:8080", check, held -> work(held));
 * }</pre>
 *
 * <p>The candidate joins the election once the probe has passed. After several consecutive failures, a waiting
 * candidate leaves the queue, and a leader {@linkplain LeaderElection#stepDown steps down}. The candidate rejoins when
 * the probe passes again, so the probe must be able to pass on a candidate that is not the leader.
 */
public final class HealthCheck {
    private static final Duration INTERVAL = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int FAILURE_THRESHOLD = 3;

    private final Callable<Boolean> probe;
    private final Duration interval;
    private final Duration timeout;
    private final int failureThreshold;

    private HealthCheck(Callable<Boolean> probe, Duration interval, Duration timeout, int failureThreshold) {
        this.probe = probe;
        this.interval = interval;
        this.timeout = timeout;
        this.failureThreshold = failureThreshold;
    }

    /**
     * Creates a check with the default settings. Each election calls the probe on one dedicated thread.
     *
     * @param probe returns whether this process is fit to lead; an exception is a failure, and supplies its reason
     * @return the check
     */
    public static HealthCheck of(Callable<Boolean> probe) {
        return new HealthCheck(Objects.requireNonNull(probe, "probe is null"), INTERVAL, TIMEOUT, FAILURE_THRESHOLD);
    }

    /**
     * Sets the pause between two probes. The default is 2 seconds.
     *
     * @param newInterval the pause
     * @return a copy of this check with the new interval
     * @throws IllegalArgumentException if the interval is not positive
     */
    public HealthCheck interval(Duration newInterval) {
        return new HealthCheck(probe, positive("interval", newInterval), timeout, failureThreshold);
    }

    /**
     * Sets the time after which a probe fails and is interrupted. The default is 5 seconds. If it ignores the
     * interrupt, the following probes time out without being called.
     *
     * @param newTimeout the time limit of one probe
     * @return a copy of this check with the new timeout
     * @throws IllegalArgumentException if the timeout is not positive
     */
    public HealthCheck timeout(Duration newTimeout) {
        return new HealthCheck(probe, interval, positive("timeout", newTimeout), failureThreshold);
    }

    /**
     * Sets how many consecutive probes must fail before the candidate leaves the election. The default is 3.
     *
     * @param failures the number of failures
     * @return a copy of this check with the new threshold
     * @throws IllegalArgumentException if the number is not positive
     */
    public HealthCheck failureThreshold(int failures) {
        if (failures < 1) {
            throw new IllegalArgumentException("the check's failure threshold must be at least 1; got " + failures);
        }
        return new HealthCheck(probe, interval, timeout, failures);
    }

    private static Duration positive(String name, Duration time) {
        if (Objects.requireNonNull(time, name + " is null").isNegative() || time.isZero()) {
            throw new IllegalArgumentException("the check's " + name + " must be positive; got " + time);
        }
        return TimeLimit.min(time, TimeLimit.FOREVER);
    }

    HealthMonitor.Settings settings() {
        return new HealthMonitor.Settings(probe, interval, timeout, failureThreshold);
    }
}
