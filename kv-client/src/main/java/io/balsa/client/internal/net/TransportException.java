package io.balsa.client.internal.net;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** A request ended without a response from its cluster. */
public final class TransportException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean maybeSent;

    public TransportException(String message, boolean maybeSent, @Nullable Throwable cause) {
        super(message, cause);
        this.maybeSent = maybeSent;
    }

    /** Converts any failure of an exchange into a {@code TransportException}. */
    public static TransportException of(@Nullable Throwable error) {
        Throwable cause = error instanceof CompletionException ? error.getCause() : error;
        if (cause instanceof TransportException failure) {
            return failure;
        }
        String text = cause instanceof CancellationException ? "cancelled" : String.valueOf(cause);
        return new TransportException(text, true, cause);
    }

    /** Returns whether the request may have had an effect. If not, it was never sent, or another cluster rejected it. */
    public boolean maybeSent() {
        return maybeSent;
    }

    /** Returns whether TLS failed: the request was not received, and a retry on the same server would fail too. */
    public boolean isPermanent() {
        return getCause() instanceof TlsException;
    }
}
