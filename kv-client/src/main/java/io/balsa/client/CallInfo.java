package io.balsa.client;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Describes a call to a {@link ClientObserver}.
 *
 * @param kind the operation name, such as {@code get}, {@code compareAndSet} or {@code add member}
 * @param key the key or resource name, or null if the call has none
 * @param byClient whether this is a background call, such as a lease renewal or a lock wait
 */
public record CallInfo(String kind, @Nullable Key key, boolean byClient) {
    /**
     * Creates an instance from its components.
     *
     * @param kind the operation name, such as {@code get}, {@code compareAndSet} or {@code add member}
     * @param key the key or resource name, or null if the call has none
     * @param byClient whether this is a background call, such as a lease renewal or a lock wait
     */
    public CallInfo {
        Objects.requireNonNull(kind, "kind is null");
    }
}
