package io.balsa.sim;

/** Unwinds the stack at the point where a simulated process crashes. */
final class Crash extends RuntimeException {
    private static final long serialVersionUID = 1;

    Crash() {
        super("crash", null, false, false);
    }
}
