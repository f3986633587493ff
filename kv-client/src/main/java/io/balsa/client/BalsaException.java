package io.balsa.client;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A call that did not succeed. The subclass says what may be concluded: {@link NotAppliedException} or
 * {@link UnknownOutcomeException}. The message is one line and names the endpoints that were tried.
 */
public abstract sealed class BalsaException extends RuntimeException
        permits NotAppliedException, UnknownOutcomeException {
    private static final long serialVersionUID = 1L;

    private final String code;
    /** Null in one that was written by a client which left them out. */
    private final Attempt @Nullable [] attempts;

    BalsaException(String code, String message, List<Attempt> attempts, @Nullable Throwable cause) {
        super(message, cause);
        this.code = Objects.requireNonNull(code, "code is null");
        this.attempts = attempts.toArray(new Attempt[0]);
    }

    /**
     * The reason for a program: the server's {@code code} ({@code no_leader}, {@code too_large} …), or one of the
     * client's own: {@code deadline}, {@code unreachable}, {@code tls_failed}, {@code bad_answer}, {@code interrupted}, {@code closed}, {@code lease_lost},
     * {@code barrier_closed}, {@code count_mismatch}.
     */
    public String code() {
        return code;
    }

    /** Every endpoint that was tried, in the order of the first try; empty when none was. */
    public List<Attempt> attempts() {
        return attempts == null ? List.of() : List.of(attempts);
    }

    /** The same failure with the stack of the thread that waited for it, which is where its reader wants to look. */
    abstract BalsaException inCallersThread();
}
