package io.balsa.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Like {@link VersionPage}, with the time of each version.
 *
 * @param items the versions, newest first
 * @param cursor the cursor to pass to {@link History#timedVersionsPage}, or null on the last page
 * @param oldest the oldest readable revision
 */
public record TimedVersionPage(
        List<TimedVersion> items, @Nullable String cursor, long oldest) {
    /**
     * Creates an instance from its components.
     *
     * @param items the versions, newest first
     * @param cursor the cursor to pass to {@link History#timedVersionsPage}, or null on the last page
     * @param oldest the oldest readable revision
     */
    public TimedVersionPage {
        items = List.copyOf(items);
    }

    /** {@return whether another page follows} */
    public boolean more() {
        return cursor != null;
    }
}
