package io.balsa.client;

import io.balsa.client.internal.protocol.Problem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Thrown when the client is authenticated but lacks the required permission (HTTP 403). See {@link Access#putRole}. */
public final class ForbiddenException extends NotAppliedException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception, for example to test error handling.
     *
     * @param message the detail message
     */
    public ForbiddenException(String message) {
        this(message, List.of(), null);
    }

    ForbiddenException(String message, List<Attempt> attempts, @Nullable Throwable cause) {
        super(Problem.FORBIDDEN, message, attempts, cause);
    }

    @Override
    BalsaException inCallersThread() {
        return new ForbiddenException(String.valueOf(getMessage()), attempts(), this);
    }
}
