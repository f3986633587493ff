package io.balsa.cli.bench;

import io.balsa.cli.load.Tally;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ClusterStatus;
import org.jspecify.annotations.Nullable;

/**
 * Median latencies without load, in nanoseconds, of operations sent to the leader one at a time. Their differences show
 * where the time goes: a status request is one round trip to the leader, a linearizable get adds a round trip to the
 * other servers, and a put also waits for their disks.
 */
record IdleLatencies(long status, long get, long put) {
    private static final int ROUNDS = 200;

    /** Measures the latencies. Returns null if the leader is unknown or a request fails. */
    static @Nullable IdleLatencies measure(
            ClientBuilder builder, @Nullable ClusterStatus cluster, String key, String value) {
        String leader = cluster == null ? null : cluster.leaderUrl();
        if (leader == null) {
            return null;
        }
        try (BalsaClient client = builder.endpoints(leader).batching(false).build()) {
            Tally statuses = new Tally();
            Tally gets = new Tally();
            Tally puts = new Tally();
            for (int i = 0;
                    i < ROUNDS;
                    i++) { // Interleave the three kinds, so that background noise affects them equally.
                time(statuses, () -> client.status(leader));
                time(gets, () -> client.get(key));
                time(puts, () -> client.put(key, value));
            }
            return new IdleLatencies(
                    statuses.endInterval().percentileNanos(50),
                    gets.endInterval().percentileNanos(50),
                    puts.endInterval().percentileNanos(50));
        } catch (BalsaException unavailable) {
            return null;
        }
    }

    private static void time(Tally latencies, Runnable operation) {
        long start = System.nanoTime();
        operation.run();
        latencies.done(System.nanoTime() - start);
    }

    /** Returns the round-trip time to the leader, including the processing at both ends. */
    long toLeader() {
        return status;
    }

    /** Returns the estimated round-trip time between the servers. */
    long betweenServers() {
        return Math.max(0, get - status);
    }

    /** Estimates the time for a majority to flush to disk, as the extra latency of a put compared with a read. */
    long flush() {
        return Math.max(0, put - Math.max(get, status));
    }
}
