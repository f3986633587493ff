package io.balsa.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a write is rejected because its fencing token belongs to a lock that is no longer held. See
 * {@link CallOption#fence(Held)}.
 */
public final class FenceLostException extends NotAppliedException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception, for example to test error handling.
     *
     * @param message the detail message
     */
    public FenceLostException(String message) {
        this(message, List.of(), null);
    }

    FenceLostException(String message, List<Attempt> attempts, @Nullable Throwable cause) {
        super("fence_lost", message, attempts, cause);
    }

    @Override
    BalsaException inCallersThread() {
        return new FenceLostException(String.valueOf(getMessage()), attempts(), this);
    }
}
