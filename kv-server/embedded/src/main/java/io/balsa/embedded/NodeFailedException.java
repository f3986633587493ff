package io.balsa.embedded;

import org.jspecify.annotations.Nullable;

/** Reports that a node could not start, or stopped because of a fatal error such as a failed disk write. */
public final class NodeFailedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NodeFailedException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Appends the cause's message to {@code what}, skipping wrappers that have none of their own. */
    static NodeFailedException of(String what, Throwable thrown) {
        Throwable cause = thrown;
        while (cause.getCause() != null
                && (cause.getMessage() == null
                        || cause.getMessage().equals(cause.getCause().toString()))) {
            cause = cause.getCause();
        }
        boolean explains = cause instanceof Exception && cause.getMessage() != null;
        return new NodeFailedException(what + ": " + (explains ? cause.getMessage() : cause), cause);
    }
}
