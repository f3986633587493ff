package io.balsa.port.admission;

/** How long a client of the native or the etcd port may occupy memory without making progress. */
public final class StallTimeouts {
    /** The timeout for a response that the client does not read. */
    public static final long RESPONSE_MILLIS = 30_000;

    /**
     * The timeout for a watch that the client does not read. It is long, as a stalled watch keeps only its position.
     */
    public static final long STREAM_MILLIS = 600_000;

    /** The timeout for an unread response or a stalled upload while memory is scarce. */
    public static final long SCARCE_MILLIS = 5_000;

    /** How long a rejected client may keep sending, so that it reads the rejection before the connection is reset. */
    public static final long LINGER_MILLIS = 2_000;

    private StallTimeouts() {}
}
