package io.balsa.spring;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.Assert;

/**
 * The {@code balsa.jobs.*} configuration properties, for {@link LeaderOnly} methods.
 *
 * @param timeout Time limit of a run, after which the leader interrupts its methods and steps down. Zero means no limit.
 * @param warnAfter Time by which a run may be late before the job is reported as blocked.
 * @param maxAttempts Number of times that a run with catch-up may start without recording an outcome.
 */
@ConfigurationProperties(prefix = "balsa.jobs", ignoreUnknownFields = false)
public record JobProperties(
        @DefaultValue("0") Duration timeout,
        @DefaultValue("30s") Duration warnAfter,
        @DefaultValue("3") int maxAttempts) {
    /**
     * Validates the properties.
     *
     * @throws IllegalArgumentException if a value is out of range
     */
    public JobProperties {
        Assert.isTrue(!timeout.isNegative(), "balsa.jobs.timeout must not be negative");
        Assert.isTrue(!warnAfter.isNegative(), "balsa.jobs.warn-after must not be negative");
        Assert.isTrue(maxAttempts >= 1, "balsa.jobs.max-attempts must be at least 1");
    }
}
