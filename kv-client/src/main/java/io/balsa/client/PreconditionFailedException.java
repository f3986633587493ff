package io.balsa.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Thrown when a conditional write is rejected because its precondition is not met. */
public final class PreconditionFailedException extends NotAppliedException {
    private static final long serialVersionUID = 1L;

    /** The key's actual revision. */
    private final long modRevision;

    /**
     * Creates an exception, for example to test error handling.
     *
     * @param message the detail message
     * @param modRevision the key's actual revision, or 0 if it does not exist
     */
    public PreconditionFailedException(String message, long modRevision) {
        this(message, List.of(), modRevision, null);
    }

    PreconditionFailedException(String message, List<Attempt> attempts, long modRevision, @Nullable Throwable cause) {
        super("precondition_failed", message, attempts, cause);
        this.modRevision = modRevision;
    }

    /** {@return the key's actual revision, or 0 if the key does not exist} */
    public long modRevision() {
        return modRevision;
    }

    @Override
    BalsaException inCallersThread() {
        return new PreconditionFailedException(String.valueOf(getMessage()), attempts(), modRevision, this);
    }
}
