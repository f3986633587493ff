package io.balsa.client;

import io.balsa.client.internal.protocol.Problem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The servers do not know who this client is ({@code 401}): it has shown no token, or one that was revoked or mistyped. See {@link
 * ClientBuilder#tokenFile}.
 */
public final class UnauthenticatedException extends NotAppliedException {
    private static final long serialVersionUID = 1L;

    /** For tests of programs that catch it. */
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
