package io.balsa.tools.compatibility.calls;

/**
 * How a trial has ended. With its {@link Kind}, this is the only type that all builds share.
 *
 * @param detail the value or exception
 */
public record Result(Kind kind, String detail) {
    /** From the best to the worst. */
    public enum Kind {
        EXPECTED,
        /** The call has failed, because repeating it after the proxy's response would be unsafe or futile. */
        EXEMPT,
        NONE,
        WRONG
    }
}
