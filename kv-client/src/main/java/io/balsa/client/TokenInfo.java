package io.balsa.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Describes a token without revealing it.
 *
 * @param id for {@link Access#deleteToken}
 * @param label empty if it has none
 * @param created null if the token was created before the cluster recorded dates
 * @param expires null if it does not expire
 */
public record TokenInfo(
        String id,
        String label,
        @Nullable Instant created,
        @Nullable Instant expires) {}
