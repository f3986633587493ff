package io.balsa.spring;

import java.time.Duration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The {@code balsa.health-check.*} configuration properties, for {@link LeaderHealthCheck} beans.
 *
 * @param interval Pause between two checks.
 * @param timeout Time after which a check is interrupted and counts as failed.
 * @param failureThreshold Number of consecutive failures after which the instance leaves the election.
 */
@ConfigurationProperties(prefix = "balsa.health-check", ignoreUnknownFields = false)
public record HealthCheckProperties(
        @DefaultValue("2s") Duration interval,
        @DefaultValue("5s") Duration timeout,
        @DefaultValue("3") int failureThreshold) {}
