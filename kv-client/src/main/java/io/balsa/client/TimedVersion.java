package io.balsa.client;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A version of a key, with the time of its change.
 *
 * @param version the write or deletion
 * @param time when it happened by the leader's clock, to about a second, or null if history has no time for it
 */
public record TimedVersion(KeyVersion version, @Nullable Instant time) {}
