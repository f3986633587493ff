package io.balsa.client;

import io.balsa.client.internal.protocol.Problem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the client's credentials are missing, invalid, expired or revoked (HTTP 401). See
 * {@link ClientBuilder#tokenFile}.
 */
public final class UnauthenticatedException extends NotAppliedException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception, for example to test error handling.
     *
     * @param message the detail message
     */
    public UnauthenticatedException(String message) {
        this(message, List.of(), null);
    }

    UnauthenticatedException(String message, List<Attempt> attempts, @Nullable Throwable cause) {
        super(Problem.UNAUTHENTICATED, message, attempts, cause);
    }

    @Override
    BalsaException inCallersThread() {
        return new UnauthenticatedException(String.valueOf(getMessage()), attempts(), this);
    }
}
