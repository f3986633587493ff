package io.balsa.client.internal.support;

import java.io.IOException;

/** The failure of a health check, with a summary that contains no secrets and may leave this machine. */
public final class CheckFailedException extends IOException {
    private static final long serialVersionUID = 1;

    private final String summary;

    public CheckFailedException(String summary, String output) {
        super(output.isEmpty() ? summary : summary + ": " + output);
        this.summary = summary;
    }

    public String summary() {
        return summary;
    }
}
