package io.balsa.admission;

/** How long a client may occupy memory without making progress, on either port. */
public final class StallTimeouts {
    /** For a response that the client does not read. */
    public static final long RESPONSE_MILLIS = 30_000;

    /** For a watch, which keeps only its position while its client does not read. */
    public static final long STREAM_MILLIS = 600_000;

    /** For anything that holds a part of a scarce budget: an unread response, or a request that has stopped arriving. */
    public static final long SCARCE_MILLIS = 5_000;

    /** How long a rejected client may keep sending, so that it reads the rejection before the connection is reset. */
    public static final long LINGER_MILLIS = 2_000;

    private StallTimeouts() {}
}
