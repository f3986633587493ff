package io.balsa.kv.machine;

/** Thrown if a read needs a past value that history has not recorded; see {@link Tables#unrecorded}. */
final class UnrecordedValueException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The revision that replaced or deleted the value. Reads from this revision on do not need it. */
    final long replacedAt;

    UnrecordedValueException(long replacedAt) {
        super(null, null, false, false);
        this.replacedAt = replacedAt;
    }
}
