package io.balsa.server.vitals;

/** Decides whether a server is so busy that its pauses say nothing about its machine. Not thread-safe. */
final class LoadMeter {
    private static final long PERIOD_MILLIS = 1_000;
    private static final long BUSY_REQUESTS_PER_SECOND = 1_000;

    /** This much allocation counts as a further request. Large reads and watch events cause garbage collection, too. */
    private static final long BYTES_PER_REQUEST = 32 << 10;

    private long countedAtMillis;
    private long counted;
    private boolean isBusy;

    LoadMeter(long nowMillis) {
        countedAtMillis = nowMillis;
    }

    /** Takes the totals since the server started. */
    void update(long nowMillis, long requests, long allocatedBytes) {
        long total = requests + allocatedBytes / BYTES_PER_REQUEST;
        long elapsedMillis = nowMillis - countedAtMillis;
        boolean isAboveLimit =
                (total - counted) * 1_000 / Math.max(PERIOD_MILLIS, elapsedMillis) > BUSY_REQUESTS_PER_SECOND;
        isBusy |= isAboveLimit;
        if (elapsedMillis >= PERIOD_MILLIS) {
            isBusy = isAboveLimit;
            counted = total;
            countedAtMillis = nowMillis;
        }
    }

    boolean isBusy() {
        return isBusy;
    }
}
