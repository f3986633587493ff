package io.balsa.benchmarks.operations.trial;

/** A system has returned a result that violates its guarantees. */
final class WrongResultException extends RuntimeException {
    private static final long serialVersionUID = 1;

    WrongResultException(String violation) {
        super("wrong result: " + violation);
    }

    static void expect(String what, long expected, long found) {
        if (found != expected) {
            throw new WrongResultException(what + ": " + found + " instead of " + expected);
        }
    }
}
