package io.balsa.spring.internal.config;

/** Explains why the stored files cannot be used. It has no cause, because a parser's messages quote values. */
sealed class UnusableConfigException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    UnusableConfigException(String key, String problem) {
        this(Slot.SCHEME + key + " " + problem);
    }

    UnusableConfigException(String problem) {
        super(problem);
    }

    /** A post-processor's failure, which may pass: it can depend on another service. */
    static final class InPostProcessor extends UnusableConfigException {
        private static final long serialVersionUID = 1;

        /** Whether it also fails with the last good files. */
        final boolean isOutage;

        InPostProcessor(String problem, boolean isOutage) {
            super(problem);
            this.isOutage = isOutage;
        }
    }
}
