package io.balsa.tools.faults;

import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Cuts the power of all servers while the leader has applied entries that its disk lacks. Only the leader and one follower
 * return at first, so those writes depend on that follower's background flushes.
 */
final class PowerCutAheadOfDisk implements Scenario {
    /** Moves the flushes to the background on any disk. */
    private static final Duration DELAY = Duration.ofMillis(2);

    /** Less than the time after which a flush is overdue. */
    private static final Duration LEADER_DELAY = Duration.ofMillis(400);

    /** A cut misses the gap if it meets a blocking write or a change of leader. */
    private static final int CUTS_MAX = 5;

    private static final Pattern BACKGROUND_FLUSHES =
            Pattern.compile("(?m)^balsa_log_commit_background_total\\S* [1-9]");

    @Override
    public String name() {
        return "power-cut-ahead";
    }

    @Override
    public String description() {
        return "the power of all servers fails while the leader is ahead of its disk";
    }

    @Override
    public List<String> requiredTools() {
        return List.of("cc");
    }

    @Override
    public PlantedBug control() {
        return PlantedBug.NO_FLUSH;
    }

    @Override
    public String expectedControlFailure() {
        return "lost: ";
    }

    @Override
    public void round(Trial trial, int number) throws IOException, InterruptedException {
        for (int cut = 0; cut < CUTS_MAX; cut++) {
            if (!trial.isControl()) { // The control has no flushes to delay.
                restartWithBackgroundFlushes(trial);
            }
            if (cutAndVerify(trial, number % 2)) {
                trial.count("power cuts ahead of the leader's disk survived");
                return;
            }
        }
        throw new AssertionError("the leader was ahead of its disk in none of " + CUTS_MAX + " power cuts");
    }

    private static void restartWithBackgroundFlushes(Trial trial) throws IOException {
        ProcessCluster cluster = trial.cluster();
        for (ServerProcess server : cluster.servers()) {
            server.kill();
            server.useDisk(trial.testbed().slowDisk(server));
            server.disk().delay(DELAY);
        }
        cluster.startAll();
        for (ServerProcess server : cluster.servers()) {
            server.useDisk(null);
            Testbed.await(
                    server + " flushes in the background",
                    () -> BACKGROUND_FLUSHES
                            .matcher(
                                    cluster.kv().read(server.http(), "/metrics").body())
                            .find());
        }
    }

    /** Returns whether the leader lost entries that it had applied. */
    private static boolean cutAndVerify(Trial trial, int follower) throws IOException, InterruptedException {
        ProcessCluster cluster = trial.cluster();
        trial.load().awaitAcknowledged(100);
        ServerProcess leader = cluster.awaitLeader();
        trial.testbed().slowDisk(leader).delay(LEADER_DELAY);
        trial.load().awaitAcknowledged(30);
        long applied = Long.parseLong(cluster.kv().status(leader.http()).getOrDefault("lastApplied", "0"));
        trial.testbed().cutPower(cluster.servers());
        trial.testbed().restorePower(cluster.servers());

        leader.start(); // On its own, it cannot receive the missing entries.
        Testbed.await(leader + " responds", () -> trial.testbed().lastLogIndex(leader) >= 0);
        boolean wasAhead = trial.testbed().lastLogIndex(leader) < applied;

        List<ServerProcess> majority =
                List.of(leader, cluster.othersThan(leader).get(follower));
        cluster.start(majority);
        trial.load().awaitAcknowledged(20);
        trial.load().stop();
        trial.testbed().verify(majority);
        trial.restartLoad();
        cluster.startAll();
        return wasAhead;
    }
}
