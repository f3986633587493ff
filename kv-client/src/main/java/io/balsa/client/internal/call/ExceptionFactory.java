package io.balsa.client.internal.call;

import io.balsa.client.Attempt;
import io.balsa.client.BalsaException;
import io.balsa.client.NotAppliedException;
import io.balsa.client.UnknownOutcomeException;
import io.balsa.client.internal.protocol.Problem;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creates the exceptions that have attempts or a cause. Their constructors are not part of the API, so the public
 * package implements this interface and passes it down.
 */
public interface ExceptionFactory {
    NotAppliedException notApplied(String code, String message, List<Attempt> attempts, @Nullable Throwable cause);

    UnknownOutcomeException unknownOutcome(
            String code, String message, List<Attempt> attempts, @Nullable Throwable cause);

    /** Returns the subclass for a server's error code, with the details from {@code problem}. */
    NotAppliedException rejection(String code, String message, List<Attempt> attempts, Problem problem);

    /** Returns a copy with the current thread's stack trace, which shows the blocked caller. */
    BalsaException inCallersThread(BalsaException failure);
}
