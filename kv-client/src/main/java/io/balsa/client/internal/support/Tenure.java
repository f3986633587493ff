package io.balsa.client.internal.support;

/** What the starter and the {@code balsa} command need from a held lock, beyond its public interface. Thread-safe. */
public interface Tenure {
    String ASKED = "it was asked to step down";

    /** Why a holder releases its lock, as the lock history shows it. */
    enum Cause {
        RESIGNED,
        EXITED,
        FAILED,
        CHECK_FAILED,
        TIME_LIMIT,
        NOT_RENEWED
    }

    /** Sets the reason that the release reports, unless there already is one, or the lease is lost. */
    void explain(Cause cause, String text);

    boolean isAskedToStepDown();

    /** Sets a task that may block while the work finishes, before a request to step down interrupts the leader. */
    void drainBeforeStepDown(Runnable drain);
}
