package io.balsa.client.internal.net;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** A request ended without a response. */
public final class TransportException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean maybeSent;

    public TransportException(String message, boolean maybeSent, @Nullable Throwable cause) {
        super(message, cause);
        this.maybeSent = maybeSent;
    }

    /** Of whatever an exchange has ended with. */
    public static TransportException of(@Nullable Throwable error) {
        Throwable cause = error instanceof CompletionException ? error.getCause() : error;
        if (cause instanceof TransportException failure) {
            return failure;
        }
        String text = cause instanceof CancellationException ? "cancelled" : String.valueOf(cause);
        return new TransportException(text, true, cause);
    }

    /** Whether the server may have seen any of the request. False is certain, true is not. */
    public boolean maybeSent() {
        return maybeSent;
    }

    /** Another attempt at the same server would end the same, and this one was not seen by it. */
    public boolean isLasting() {
        return getCause() instanceof TlsException;
    }
}
