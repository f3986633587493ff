package io.balsa.benchmarks.compare;

import io.balsa.benchmarks.load.Acks;
import java.util.Arrays;

/** Records when writes were acknowledged, up to a fixed number of them. Thread-safe. */
final class AckTimes implements Acks {
    private static final int KEPT_MAX = 4_000_000;
    private static final int INITIAL = 1 << 16;

    private final int clients;
    private long[] times = new long[INITIAL];
    private short[] who = new short[INITIAL];
    private int count;
    private final long startNanos = System.nanoTime();
    private long last = startNanos;

    AckTimes(int clients) {
        this.clients = clients;
    }

    @Override
    public synchronized void acknowledged(int client, long nanos) {
        last = Math.max(last, nanos);
        if (count == KEPT_MAX) {
            return;
        }
        if (count == times.length) {
            times = Arrays.copyOf(times, count * 2);
            who = Arrays.copyOf(who, count * 2);
        }
        times[count] = nanos;
        who[count] = (short) client;
        count++;
    }

    synchronized long millisSinceLast() {
        return (System.nanoTime() - last) / 1_000_000;
    }

    /**
     * Returns the longest gap between successive acknowledgements, across all clients, that ends after {@code from}. A
     * gap that is still open at {@code until} is counted up to that time.
     */
    synchronized double longestGapMillis(long from, long until) {
        return longest(Arrays.copyOf(times, count), from, until) / 1e6;
    }

    /** Returns the longest gap between successive acknowledgements of any single client. */
    synchronized double slowestClientGapMillis(long from, long until) {
        long longest = 0;
        for (int client = 0; client < clients; client++) {
            long[] own = new long[count];
            int size = 0;
            for (int i = 0; i < count; i++) {
                if (who[i] == client) {
                    own[size++] = times[i];
                }
            }
            longest = Math.max(longest, longest(Arrays.copyOf(own, size), from, until));
        }
        return longest / 1e6;
    }

    private long longest(long[] acknowledged, long from, long until) {
        Arrays.sort(acknowledged);
        long longest = 0;
        long previous = startNanos;
        for (int i = 0; i <= acknowledged.length && previous - until < 0; i++) {
            long next = i < acknowledged.length ? Math.min(acknowledged[i], until) : until;
            if (next - from > 0) {
                longest = Math.max(longest, next - previous);
            }
            previous = next;
        }
        return longest;
    }
}
