package io.balsa.base.logging;

import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.regex.Pattern;

/** Formats the error message for a socket that cannot be opened. */
public final class SocketFailure {
    /** Matches the prefix of Netty's native error messages, which consists of the system call and the error number. */
    private static final Pattern CALL = Pattern.compile("^\\w+\\(\\.\\.\\) failed with error\\(-\\d+\\): ");

    private SocketFailure() {}

    /** Returns the cause without any transport-specific prefix, for example {@code Address already in use}. */
    public static String reason(Throwable failure) {
        if (failure instanceof UnknownHostException) {
            return "cannot resolve " + failure.getMessage();
        }
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof NoRouteToHostException) {
            // Netty's native transport gives this exception no message, and then appends the address.
            return message.replaceFirst("^null", "No route to host");
        }
        return CALL.matcher(message).replaceFirst("");
    }
}
