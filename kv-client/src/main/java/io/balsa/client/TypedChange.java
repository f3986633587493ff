package io.balsa.client;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A put or delete of one key, with the decoded value. This class is immutable.
 *
 * @param <T> the type of the values
 */
public final class TypedChange<T> {
    private final Key key;
    private final long revision;
    private final @Nullable TypedValue<T> now;
    private final @Nullable TypedValue<T> previous;
    private final boolean expired;

    private TypedChange(
            Key key, long revision, @Nullable TypedValue<T> now, @Nullable TypedValue<T> previous, boolean expired) {
        this.key = Objects.requireNonNull(key, "key is null");
        this.revision = revision;
        this.now = now;
        this.previous = previous;
        this.expired = expired;
    }

    /**
     * Creates a change that represents a written or existing key.
     *
     * @param <T> the type of the values
     * @param now the key with its new value
     * @return the change
     */
    public static <T> TypedChange<T> put(TypedValue<T> now) {
        return new TypedChange<>(now.key(), now.modRevision(), now, null, false);
    }

    /**
     * Creates a change that represents a deleted key.
     *
     * @param <T> the type of the values
     * @param key the key
     * @param revision the revision of the deletion
     * @return the change
     */
    public static <T> TypedChange<T> delete(Key key, long revision) {
        return new TypedChange<>(key, revision, null, null, false);
    }

    /**
     * Creates a change that represents a key whose lease has expired.
     *
     * @param <T> the type of the values
     * @param key the key
     * @param revision the revision of the deletion
     * @return the change
     */
    public static <T> TypedChange<T> expiry(Key key, long revision) {
        return new TypedChange<>(key, revision, null, null, true);
    }

    /**
     * Adds the entry that this change replaced or deleted.
     *
     * @param entry the key with its previous value
     * @return the modified copy
     */
    public TypedChange<T> withPrevious(TypedValue<T> entry) {
        return new TypedChange<>(key, revision, now, Objects.requireNonNull(entry, "entry is null"), expired);
    }

    /** {@return the key that changed} */
    public Key key() {
        return key;
    }

    /** {@return the revision of the change} */
    public long revision() {
        return revision;
    }

    /** {@return the new value, or empty if the key was deleted} */
    public Optional<T> value() {
        return now().map(TypedValue::value);
    }

    /** {@return the key with its new value, or empty if the key was deleted} */
    public Optional<TypedValue<T>> now() {
        return Optional.ofNullable(now);
    }

    /**
     * Returns the key as it was before this change. If the codec cannot decode that value, its
     * {@link TypedValue#value} method throws.
     *
     * @return the previous entry, or empty in the same cases as {@link Change#previous}
     */
    public Optional<TypedValue<T>> previous() {
        return Optional.ofNullable(previous);
    }

    /** {@return whether the lease or TTL of the key expired, as for {@link Change#expired}} */
    public boolean expired() {
        return expired;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TypedChange<?> same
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
        return now == null ? "delete " + key : "put " + now;
    }
}
