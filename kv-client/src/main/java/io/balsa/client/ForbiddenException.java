package io.balsa.client;

import io.balsa.client.internal.protocol.Problem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The servers know who this client is, and none of its roles allows this ({@code 403}). See {@link Access#putRole}. */
public final class ForbiddenException extends NotAppliedException {
    private static final long serialVersionUID = 1L;

    /** For tests of programs that catch it. */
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
