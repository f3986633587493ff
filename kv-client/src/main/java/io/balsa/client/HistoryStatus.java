package io.balsa.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster's history. While history is off, the sizes and {@code maxAge} are zero.
 *
 * @param enabled whether history is on
 * @param revision the current revision of the store
 * @param oldest the oldest readable revision; equal to {@code revision} while history is off
 * @param oldestAge a lower bound for the age of the oldest revision, or null if the server has no estimate
 * @param bytes the current size of the history
 * @param maxBytes the size above which the oldest changes are discarded
 * @param maxAge the age after which changes are discarded
 */
public record HistoryStatus(
        boolean enabled,
        long revision,
        long oldest,
        @Nullable Duration oldestAge,
        long bytes,
        long maxBytes,
        Duration maxAge) {}
