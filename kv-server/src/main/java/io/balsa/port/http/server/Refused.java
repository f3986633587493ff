package io.balsa.port.http.server;

import io.balsa.port.admission.OverloadException;

/** Rejects a request with a {@link Problem} as its response. It has no stack trace, so it is cheap to throw. */
public final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Problem problem;
    private final long delayMillis;

    public Refused(Problem problem) {
        this(problem, 0);
    }

    Refused(OverloadException overload) {
        this(Problem.overloaded(overload), overload.delayMillis());
    }

    private Refused(Problem problem, long delayMillis) {
        super(problem.detail(), null, false, false);
        this.problem = problem;
        this.delayMillis = delayMillis;
    }

    /** Returns how long to delay the error response. */
    long delayMillis() {
        return delayMillis;
    }

    public Problem problem() {
        return problem;
    }
}
