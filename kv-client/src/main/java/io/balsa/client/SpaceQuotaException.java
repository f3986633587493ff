package io.balsa.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a write is rejected because the storage quota is reached or a disk is nearly full. Reads and deletes
 * still work. The client does not retry automatically, because freeing space can take a long time.
 */
public final class SpaceQuotaException extends NotAppliedException {
    private static final long serialVersionUID = 1L;

    /** The limit in bytes. */
    private final long limit;
    /** The measured size in bytes. */
    private final long actual;

    /**
     * Creates an exception, for example to test error handling.
     *
     * @param message the detail message
     * @param limit the quota or the required free space, in bytes
     * @param actual the used or the free space, in bytes
     */
    public SpaceQuotaException(String message, long limit, long actual) {
        this(message, List.of(), limit, actual, null);
    }

    SpaceQuotaException(String message, List<Attempt> attempts, long limit, long actual, @Nullable Throwable cause) {
        super("space_quota", message, attempts, cause);
        this.limit = limit;
        this.actual = actual;
    }

    /** {@return the quota or the required free disk space in bytes, or -1 if not reported} */
    public long limit() {
        return limit;
    }

    /** {@return the used space (for a quota) or the free disk space in bytes, or -1 if not reported} */
    public long actual() {
        return actual;
    }

    @Override
    BalsaException inCallersThread() {
        return new SpaceQuotaException(String.valueOf(getMessage()), attempts(), limit, actual, this);
    }
}
