package io.balsa.cli.bench;

import io.balsa.cli.load.Tally;
import io.balsa.client.BalsaClient;
import io.balsa.client.BalsaException;
import io.balsa.client.ClientBuilder;
import io.balsa.client.ClusterStatus;
import org.jspecify.annotations.Nullable;

/**
 * What a single operation waits for while nobody else does anything: medians of a few of each kind, sent to the leader one after the other. A
 * question about its status goes there and back; a linearizable get also asks the other servers; a put also waits for their disks.
 *
 * @param status one question, in nanoseconds
 * @param get one linearizable read
 * @param put one write
 */
record Steps(long status, long get, long put) {
    private static final int ROUNDS = 200;

    /** Null when no leader tells, or this client may not ask. */
    static @Nullable Steps measure(ClientBuilder builder, @Nullable ClusterStatus cluster, String key, String value) {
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
                    i++) { // In turns, so that whatever else happens meanwhile happens to all of them.
                time(statuses, () -> client.status(leader));
                time(gets, () -> client.get(key));
                time(puts, () -> client.put(key, value));
            }
            return new Steps(
                    statuses.endInterval().percentileNanos(50),
                    gets.endInterval().percentileNanos(50),
                    puts.endInterval().percentileNanos(50));
        } catch (BalsaException notTold) {
            return null;
        }
    }

    private static void time(Tally latencies, Runnable operation) {
        long start = System.nanoTime();
        operation.run();
        latencies.done(System.nanoTime() - start);
    }

    /** From here to the leader and back, with what both have to do for that. */
    long toLeader() {
        return status;
    }

    /** Between the servers. */
    long betweenServers() {
        return Math.max(0, get - status);
    }

    /** For the disks of a majority. */
    long flush() {
        return Math.max(0, put - Math.max(get, status));
    }
}
