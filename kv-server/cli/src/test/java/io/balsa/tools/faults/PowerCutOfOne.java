package io.balsa.tools.faults;

import io.balsa.testkit.ProcessCluster;
import io.balsa.testkit.ServerProcess;
import java.io.IOException;
import java.util.List;

/** Cuts the power of one server: either the leader, or one of the only two servers that have the latest writes. */
final class PowerCutOfOne implements Scenario {
    @Override
    public String name() {
        return "power-cut-one";
    }

    @Override
    public String description() {
        return "one server loses power: the leader, or one of a bare majority while the other is killed";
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
        trial.load().awaitAcknowledged(50);
        if (trial.isControl() || number % 2 == 1) {
            cutOneOfABareMajority(trial, number % 4 == 3);
        } else {
            cutTheLeader(trial);
        }
        trial.load().awaitAcknowledged(50);
    }

    private static void cutTheLeader(Trial trial) throws IOException, InterruptedException {
        ProcessCluster cluster = trial.cluster();
        ServerProcess leader = cluster.awaitLeader();
        trial.injectAndMeasure(cluster.othersThan(leader), () -> trial.testbed().cutPower(List.of(leader)));
        trial.testbed().restorePower(List.of(leader));
        cluster.startAll();
        trial.count("power cuts of one survived");
    }

    /**
     * Makes the victim's disk the only available copy of the latest writes: one server missed them, and the other stays
     * down.
     */
    private static void cutOneOfABareMajority(Trial trial, boolean cutLeader) throws IOException, InterruptedException {
        ProcessCluster cluster = trial.cluster();
        ServerProcess leader = cluster.awaitLeader();
        List<ServerProcess> followers = cluster.othersThan(leader);
        ServerProcess lagging = followers.get(0);
        lagging.kill();
        trial.load().awaitAcknowledged(50);
        ServerProcess victim = cutLeader ? leader : followers.get(1);
        ServerProcess killed = cutLeader ? followers.get(1) : leader;
        trial.testbed().cutPower(List.of(victim));
        killed.kill();
        trial.testbed().restorePower(List.of(victim));
        cluster.start(List.of(victim, lagging));
        trial.load().awaitAcknowledged(20);
        // Verify now: after a lost write, the third server could halt on the conflict with its own log.
        trial.load().stop();
        trial.testbed().verify(List.of(victim, lagging));
        trial.restartLoad();
        cluster.startAll();
        trial.count("power cuts of one survived");
    }
}
