package io.balsa.cli.support;

import io.balsa.client.FenceLostException;
import io.balsa.client.NotAppliedException;
import io.balsa.client.PreconditionFailedException;
import io.balsa.client.UnknownOutcomeException;
import org.jspecify.annotations.Nullable;

/** The exit codes of commands, and their mapping from exceptions. */
public final class ExitCodes {
    public static final int OK = 0;
    public static final int NOT_FOUND = 1;
    public static final int USAGE = 2;
    public static final int CONDITION_FAILED = 3;
    public static final int NOT_APPLIED = 4;
    public static final int UNKNOWN = 5;
    /** The command succeeded, and any write was applied, but its output could not be written. */
    public static final int OUTPUT_LOST = 6;
    /** {@code pull} has switched to the new files, but its reload command failed. */
    public static final int RELOAD_FAILED = 7;

    // For commands that run another command. These codes are high, to stay clear of that command's own.
    public static final int LOST = 123;
    public static final int NOT_HELD = 124;
    public static final int BALSA_FAILED = 125;
    public static final int CANNOT_RUN = 126;
    public static final int COMMAND_NOT_FOUND = 127;
    /** A process terminated by a signal exits with this code plus the signal number. */
    public static final int SIGNAL = 128;

    private ExitCodes() {}

    public static int of(Throwable failure) {
        return switch (failure) {
            case PreconditionFailedException _, FenceLostException _ -> CONDITION_FAILED;
            case UnknownOutcomeException _ -> UNKNOWN;
            case NotAppliedException refused ->
                switch (refused.code()) {
                    case "bad_request" -> USAGE;
                    case "lease_not_found", "role_not_found", "user_not_found", "token_not_found" -> NOT_FOUND;
                    default -> NOT_APPLIED;
                };
            case IllegalArgumentException _ -> USAGE;
            case null, default -> NOT_APPLIED;
        };
    }

    public static String oneLine(@Nullable String message) {
        return message == null ? "unknown error" : message.replaceAll("\\R|\\p{Cc}", " ");
    }
}
