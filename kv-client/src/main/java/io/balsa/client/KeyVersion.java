package io.balsa.client;

import org.jspecify.annotations.Nullable;

/**
 * One write or deletion in the history of a key.
 *
 * @param revision the revision of the change
 * @param entry the key with the value that was written, or null if the key was deleted
 * @param expired whether the key was deleted because its lease expired
 */
public record KeyVersion(long revision, @Nullable KeyValue entry, boolean expired) {}
