package io.balsa.client;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A put or delete of one key, as reported by a watch. This class is immutable. */
public final class Change {
    private final Key key;
    private final long revision;
    private final @Nullable KeyValue now;
    private final @Nullable KeyValue previous;
    private final boolean expired;

    /** Why a typed cache has ignored this change, or null if it has not. */
    private final @Nullable UndecodableException failure;

    private Change(
            Key key,
            long revision,
            @Nullable KeyValue now,
            @Nullable KeyValue previous,
            boolean expired,
            @Nullable UndecodableException failure) {
        this.expired = expired;
        this.failure = failure;
        this.key = Objects.requireNonNull(key, "key is null");
        this.revision = revision;
        this.now = now;
        this.previous = previous;
    }

    /**
     * Creates a change that represents a written or existing key.
     *
     * @param now the key with its new value
     * @return the change
     */
    public static Change put(KeyValue now) {
        return new Change(now.key(), now.modRevision(), now, null, false, null);
    }

    /**
     * Creates a change that represents a deleted key.
     *
     * @param key the key
     * @param revision the revision of the deletion
     * @return the change
     */
    public static Change delete(Key key, long revision) {
        return new Change(key, revision, null, null, false, null);
    }

    /**
     * Creates a change that represents a key whose lease has expired.
     *
     * @param key the key
     * @param revision the revision of the deletion
     * @return the change
     */
    public static Change expiry(Key key, long revision) {
        return new Change(key, revision, null, null, true, null);
    }

    /**
     * Adds the entry that this change replaced or deleted.
     *
     * @param entry the key with its previous value
     * @return the modified copy
     */
    public Change withPrevious(KeyValue entry) {
        return new Change(key, revision, now, Objects.requireNonNull(entry, "entry is null"), expired, null);
    }

    Change undecodable(UndecodableException cause) {
        return new Change(key, revision, now, null, expired, cause);
    }

    @Nullable
    UndecodableException failure() {
        return failure;
    }

    /** {@return the key that changed} */
    public Key key() {
        return key;
    }

    /** {@return the revision of the change} */
    public long revision() {
        return revision;
    }

    /** {@return the key with its new value, or empty if the key was deleted} */
    public Optional<KeyValue> now() {
        return Optional.ofNullable(now);
    }

    /**
     * Returns the entry as it was before this change. A watch, unlike a cache, must use
     * {@link Watched#withPrevious}.
     *
     * @return the previous entry; empty for a new key, in the initial listing, and if history was off at the time
     */
    public Optional<KeyValue> previous() {
        return Optional.ofNullable(previous);
    }

    /**
     * Returns whether the key was deleted because its lease or TTL expired. {@link #equals} ignores this, so an expiry
     * equals the corresponding {@link #delete}.
     *
     * @return false for a revoked lease, and for a deletion that a cache has found only by reloading its keys
     */
    public boolean expired() {
        return expired;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Change same
                && revision == same.revision
                && key.equals(same.key)
                && Objects.equals(now, same.now)
                && Objects.equals(previous, same.previous);
    }

    @Override
    public int hashCode() {
        return Objects.hash(key, revision, now, previous);
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return (now == null ? "delete " : "put ") + key;
    }
}
