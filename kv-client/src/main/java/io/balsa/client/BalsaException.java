package io.balsa.client;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a call fails. The subclass, {@link NotAppliedException} or {@link UnknownOutcomeException}, indicates
 * whether a write may have taken effect. The message is a single line that lists the endpoints tried.
 */
public abstract sealed class BalsaException extends RuntimeException
        permits NotAppliedException, UnknownOutcomeException {
    private static final long serialVersionUID = 1L;

    private final String code;
    private final Attempt[] attempts;

    BalsaException(String code, String message, List<Attempt> attempts, @Nullable Throwable cause) {
        super(message, cause);
        this.code = Objects.requireNonNull(code, "code is null");
        this.attempts = attempts.toArray(new Attempt[0]);
    }

    /**
     * Returns the machine-readable error code. It is either a server code, such as {@code no_leader}, or a client code,
     * such as {@code deadline}, {@code no_answer}, {@code leader_changed}, {@code tls_failed}, {@code bad_answer},
     * {@code client_busy}, {@code interrupted}, {@code closed}, {@code lease_lost}, {@code barrier_closed} or
     * {@code count_mismatch}.
     *
     * @return the error code
     */
    public String code() {
        return code;
    }

    /** {@return the endpoints that were tried, in order of first use} */
    public List<Attempt> attempts() {
        return List.of(attempts);
    }

    /** Returns a copy of this exception with the current thread's stack trace, which shows the blocked caller. */
    abstract BalsaException inCallersThread();
}
