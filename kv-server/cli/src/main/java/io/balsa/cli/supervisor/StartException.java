package io.balsa.cli.supervisor;

import org.jspecify.annotations.Nullable;

/** A process could not be started. */
final class StartException extends Exception {
    private static final long serialVersionUID = 1;

    final int exitCode;

    StartException(@Nullable String message, int exitCode) {
        super(message);
        this.exitCode = exitCode;
    }
}
