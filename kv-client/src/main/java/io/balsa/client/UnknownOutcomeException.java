package io.balsa.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a write may have been applied, or may still be applied later. Retrying it without an idempotency key can
 * apply it twice, so read the current state first. With {@linkplain ClientBuilder#writeSessions write sessions}, the
 * client has already retried a write to keys for as long as it could.
 */
public final class UnknownOutcomeException extends BalsaException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception, for example to test error handling.
     *
     * @param code the error code
     * @param message the detail message
     */
    public UnknownOutcomeException(String code, String message) {
        this(code, message, List.of(), null);
    }

    UnknownOutcomeException(String code, String message, List<Attempt> attempts, @Nullable Throwable cause) {
        super(code, message, attempts, cause);
    }

    @Override
    BalsaException inCallersThread() {
        return new UnknownOutcomeException(code(), String.valueOf(getMessage()), attempts(), this);
    }
}
