package io.balsa.spring;

import java.util.Set;

/**
 * Published after the files of {@code spring.config.import=balsa:PREFIX} have changed the environment, and any beans
 * have been refreshed. The next change waits for synchronous listeners, so they read the values of one revision. Changes
 * that arrive meanwhile are combined.
 *
 * @param revision the store revision of the files; it can decrease after a restore
 * @param names the properties that were added, changed or removed in the files, even if another source overrides them
 */
public record ConfigChangedEvent(long revision, Set<String> names) {}
