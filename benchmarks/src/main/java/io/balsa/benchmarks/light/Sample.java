package io.balsa.benchmarks.light;

/**
 * One call, or one inspection of a cache.
 *
 * @param seconds its scheduled start; with slow servers, relative to the start of the fault
 * @param millis the call's latency, or the cache's staleness
 */
public record Sample(Series series, int client, double seconds, double millis, Outcome outcome) {
    public enum Series {
        PUT,
        GET,
        CACHE
    }

    public enum Outcome {
        OK,
        FAILED,
        /** A put that may have been applied. */
        UNKNOWN
    }

    /** Returns the latency, or the timeout for an unsuccessful call, so that failing quickly is no advantage. */
    public double effectiveMillis() {
        return outcome == Outcome.OK ? millis : (double) Application.TIMEOUT.toMillis();
    }

    public Sample relativeTo(double originSeconds) {
        return new Sample(series, client, seconds - originSeconds, millis, outcome);
    }
}
