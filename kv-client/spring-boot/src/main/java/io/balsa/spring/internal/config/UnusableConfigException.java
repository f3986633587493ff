package io.balsa.spring.internal.config;

/** Explains why the stored files cannot be used. It has no cause, because a parser's messages quote values. */
final class UnusableConfigException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    UnusableConfigException(String key, String problem) {
        this(Slot.SCHEME + key + " " + problem);
    }

    UnusableConfigException(String problem) {
        super(problem);
    }
}
