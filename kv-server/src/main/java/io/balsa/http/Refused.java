package io.balsa.http;

/** Ends the handling of a request that is not valid, with the answer to it. Cheap: it has no stack trace. */
public final class Refused extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Problem problem;
    private final boolean late;

    public Refused(Problem problem) {
        this(problem, false);
    }

    /** @param late who has asked is to wait for the answer: he would ask again at once */
    Refused(Problem problem, boolean late) {
        super(problem.detail(), null, false, false);
        this.problem = problem;
        this.late = late;
    }

    public boolean isLate() {
        return late;
    }

    public Problem problem() {
        return problem;
    }
}
