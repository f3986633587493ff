package io.balsa.base.json;

/** A JSON document is malformed or exceeds a limit. */
public final class InvalidJsonException extends Exception {
    private static final long serialVersionUID = 1L;

    /** The line of the error, counted from 1. */
    public final int line;

    /** The limit that was exceeded, or -1 if the document is malformed. */
    public final long limit;

    /** The size that exceeded the limit, or -1 if unknown. */
    public final long actual;

    public InvalidJsonException(int line, String message) {
        this(line, message, -1, -1);
    }

    public InvalidJsonException(int line, String message, long limit, long actual) {
        super(message, null, false, false);
        this.line = line;
        this.limit = limit;
        this.actual = actual;
    }
}
