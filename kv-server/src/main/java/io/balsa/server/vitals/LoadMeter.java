package io.balsa.server.vitals;

/** Decides whether a server is so busy that its pauses say nothing about its machine. Not thread-safe. */
final class LoadMeter {
    private static final long PERIOD_MILLIS = 1_000;
    private static final long BUSY_REQUESTS_PER_SECOND = 1_000;

    /** Results of this size count as a further request, because a few large ones cause as much garbage collection. */
    private static final long BYTES_PER_REQUEST = 16 << 10;

    private long countedAtMillis;
    private long counted;
    private boolean isBusy;

    LoadMeter(long nowMillis) {
        countedAtMillis = nowMillis;
    }

    /** Takes the totals since the server started. */
    void update(long nowMillis, long requests, long resultBytes) {
        if (nowMillis - countedAtMillis >= PERIOD_MILLIS) {
            long total = requests + resultBytes / BYTES_PER_REQUEST;
            isBusy = (total - counted) * 1_000 / (nowMillis - countedAtMillis) > BUSY_REQUESTS_PER_SECOND;
            counted = total;
            countedAtMillis = nowMillis;
        }
    }

    boolean isBusy() {
        return isBusy;
    }
}
