package io.balsa.spring.internal.election;

import org.jspecify.annotations.Nullable;

/** Fails a run, or one of its transactions, because the leadership ended during it. */
public final class RunInterruptedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RunInterruptedException(String election, @Nullable Throwable cause) {
        super("Interrupted, because the leadership of election '" + election + "' has ended", cause);
    }
}
