package io.balsa.tools.faults;

import io.balsa.testkit.ProcessCluster;
import java.io.IOException;

/** Cuts the power of all servers simultaneously. */
final class PowerCutOfAll implements Scenario {
    private static final int LARGE_VALUE_BYTES = 64 << 10;

    /** Enough for a first checkpoint, after which overwritten values are kept in the write buffer. */
    private static final int LARGE_WRITES = 400;

    @Override
    public String name() {
        return "power-cut-all";
    }

    @Override
    public String description() {
        return "the power of all servers fails at once";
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
        ProcessCluster cluster = trial.cluster();
        boolean isLarge = number % 2 == 1;
        if (isLarge) {
            trial.load(LARGE_VALUE_BYTES);
        }
        trial.load().awaitAcknowledged(isLarge ? LARGE_WRITES : 100);
        trial.testbed().cutPower(cluster.servers());
        trial.testbed().restorePower(cluster.servers());
        if (isLarge) {
            trial.load(Trial.SMALL_VALUE_BYTES);
        }
        cluster.startAll();
        trial.load().awaitAcknowledged(50);
        trial.count("power cuts of all survived");
    }
}
