package io.balsa.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Describes an authentication token without revealing its secret.
 *
 * @param id the ID to pass to {@link Access#deleteToken}
 * @param label the label, or an empty string if there is none
 * @param created the creation time, or null if the token was stored without one
 * @param expires the expiry time, or null if the token does not expire
 */
public record TokenInfo(
        String id,
        String label,
        @Nullable Instant created,
        @Nullable Instant expires) {}
