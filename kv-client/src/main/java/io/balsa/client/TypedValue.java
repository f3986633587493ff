package io.balsa.client;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A key with its decoded value and metadata. If decoding fails, only {@link #value} throws an exception, so the entry
 * can still be listed and replaced.
 *
 * @param <T> the type of the values
 */
public final class TypedValue<T> {
    private final KeyValue raw;
    private final @Nullable T value;
    private final @Nullable UndecodableException failure;

    private TypedValue(KeyValue raw, @Nullable T value, @Nullable UndecodableException failure) {
        this.raw = raw;
        this.value = value;
        this.failure = failure;
    }

    /**
     * Decodes a stored entry.
     *
     * @param <T> the type of the values
     * @param raw the stored entry
     * @param codec the codec for the values
     * @return the typed entry, even if decoding fails
     */
    public static <T> TypedValue<T> of(KeyValue raw, Codec<T> codec) {
        Objects.requireNonNull(codec, "codec is null");
        try {
            T value = codec.decode(Objects.requireNonNull(raw, "raw is null").valueBytes());
            return new TypedValue<>(raw, Objects.requireNonNull(value, "the codec returned null"), null);
        } catch (Exception | StackOverflowError | AssertionError | LinkageError undecodable) {
            return new TypedValue<>(raw, null, UndecodableException.of(raw, undecodable));
        }
    }

    /** {@return the key} */
    public Key key() {
        return raw.key();
    }

    /**
     * Returns the decoded value.
     *
     * @return the value, never null
     * @throws UndecodableException if the codec could not decode the value
     */
    public T value() {
        if (value == null) {
            throw Objects.requireNonNull(failure).inCallersThread();
        }
        return value;
    }

    /** {@return the revision that last modified the key, as used by {@link TypedKeys#compareAndSet}} */
    public long modRevision() {
        return raw.modRevision();
    }

    /** {@return the stored entry with its undecoded value} */
    public KeyValue raw() {
        return raw;
    }

    @Nullable
    UndecodableException failure() {
        return failure;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TypedValue<?> same && raw.equals(same.raw);
    }

    @Override
    public int hashCode() {
        return raw.hashCode();
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return raw.key() + "@" + raw.modRevision() + ": " + (failure == null ? value : failure.getMessage());
    }
}
