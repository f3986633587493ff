package io.balsa.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Thrown when a call had no effect and never will, so it is safe to retry. Failed reads also throw this exception. */
public sealed class NotAppliedException extends BalsaException
        permits CompactedException,
                FenceLostException,
                ForbiddenException,
                PreconditionFailedException,
                SpaceQuotaException,
                UnauthenticatedException,
                UndecodableException {
    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception, for example to test error handling.
     *
     * @param code the error code
     * @param message the detail message
     */
    public NotAppliedException(String code, String message) {
        this(code, message, List.of(), null);
    }

    NotAppliedException(String code, String message, List<Attempt> attempts, @Nullable Throwable cause) {
        super(code, message, attempts, cause);
    }

    @Override
    BalsaException inCallersThread() {
        return new NotAppliedException(code(), String.valueOf(getMessage()), attempts(), this);
    }
}
