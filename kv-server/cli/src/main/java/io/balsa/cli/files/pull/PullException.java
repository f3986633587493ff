package io.balsa.cli.files.pull;

import java.io.IOException;

/** A failure of a pull that has its own exit code. */
final class PullException extends IOException {
    private static final long serialVersionUID = 1;

    final int exitCode;

    PullException(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }
}
