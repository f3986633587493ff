package io.balsa.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a read needs a revision that the history no longer contains. Retrying does not help: read at
 * {@link #oldest} or a later revision instead.
 */
public final class CompactedException extends NotAppliedException {
    private static final long serialVersionUID = 1L;

    /** The oldest readable revision. */
    private final long oldest;

    /**
     * Creates an exception, for example to test error handling.
     *
     * @param message the detail message
     * @param oldest the oldest readable revision
     */
    public CompactedException(String message, long oldest) {
        this(message, List.of(), oldest, null);
    }

    CompactedException(String message, List<Attempt> attempts, long oldest, @Nullable Throwable cause) {
        super("compacted", message, attempts, cause);
        this.oldest = oldest;
    }

    /** {@return the oldest revision that was readable when the request failed, or -1 if not reported} */
    public long oldest() {
        return oldest;
    }

    @Override
    BalsaException inCallersThread() {
        return new CompactedException(String.valueOf(getMessage()), attempts(), oldest, this);
    }
}
