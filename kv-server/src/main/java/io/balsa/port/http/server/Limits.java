package io.balsa.port.http.server;

/** Fixed limits on requests and connections. */
public final class Limits {
    /** The maximum body size, unless the route sets its own. */
    public static final int REQUEST_BYTES_MAX = 3 << 19;

    public static final int HEADERS_MAX = 64;
    public static final int HEADER_BYTES_MAX = 16 << 10;

    /** Enough for a listing with a cursor, whose prefix and bounds are the longest keys, entirely percent-encoded. */
    public static final int REQUEST_LINE_BYTES_MAX = 48 << 10;

    /** A longer request target counts toward the memory of requests in flight. */
    static final int UNCOUNTED_TARGET_BYTES = 2 << 10;

    /** The unread body of a rejected request is discarded up to this size; a larger one closes the connection. */
    static final int DISCARD_BYTES_MAX = 64 << 10;
    /** The connection is closed if its client leaves more response bytes than this unread. */
    static final int UNREAD_RESPONSE_BYTES_MAX = 8 << 20;

    private Limits() {}
}
