package io.balsa.cli.etcd;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A failed call to a JSON gateway. */
public final class GatewayException extends IOException {
    private static final long serialVersionUID = 1;

    /** The failures that callers handle, with a part of etcd's error text. gRPC's status codes are ambiguous. */
    public enum Reason {
        AUTH_DISABLED("authentication is not enabled"),
        NO_CREDENTIALS("user name is empty"),
        TOKEN_EXPIRED("invalid auth token"),
        DENIED("permission denied"),
        COMPACTED("revision has been compacted"),
        LEASE_EXISTS("lease already exists"),
        LEASE_NOT_FOUND("lease not found"),
        BUSY("too many requests"),
        RESPONSE_TOO_LARGE("the response is too large");

        final String text;

        Reason(String text) {
            this.text = text;
        }
    }

    private final boolean isTransient;

    GatewayException(String message, boolean isTransient, @Nullable Throwable cause) {
        super(message, cause);
        this.isTransient = isTransient;
    }

    public boolean is(Reason reason) {
        return String.valueOf(getMessage()).contains(reason.text);
    }

    boolean isRetryable() {
        return isTransient || is(Reason.BUSY);
    }
}
