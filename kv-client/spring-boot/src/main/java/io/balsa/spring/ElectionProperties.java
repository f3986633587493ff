package io.balsa.spring;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The {@code balsa.election.*} configuration properties.
 *
 * @param enabled Whether this instance is a candidate. If false, it never leads and skips all leader-only methods.
 * @param name Name of the default election. Defaults to spring.application.name. If set, the instance joins this
 *     election even if it has no leader-only method.
 * @param ttl Time after which a leader that has crashed or is unreachable is replaced.
 * @param value Text that other clients see while this instance is the leader. Defaults to the ID of the embedded node,
 *     or else to the process ID and host name.
 * @param shutdownGracePeriod Time for running leader-only methods to finish on shutdown before they are interrupted.
 * @param awaitReadiness Whether to become a candidate only when the application first accepts traffic, which is after
 *     its runners have finished.
 */
@ConfigurationProperties(prefix = "balsa.election", ignoreUnknownFields = false)
public record ElectionProperties(
        @DefaultValue("true") boolean enabled,
        @Nullable String name,
        @DefaultValue("15s") Duration ttl,
        @Nullable String value,
        @DefaultValue("20s") Duration shutdownGracePeriod,
        @DefaultValue("false") boolean awaitReadiness) {

    /**
     * Validates the properties.
     *
     * @throws IllegalArgumentException if a duration is out of range
     */
    public ElectionProperties {
        if (ttl.compareTo(Duration.ofSeconds(1)) < 0 || ttl.compareTo(Duration.ofDays(365)) > 0) {
            throw new IllegalArgumentException(
                    "balsa.election.ttl must be between 1s and 365d, but is " + ttl.toMillis() + "ms");
        }
        if (shutdownGracePeriod.isNegative()) {
            throw new IllegalArgumentException("balsa.election.shutdown-grace-period must not be negative");
        }
    }
}
