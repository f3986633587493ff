package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Runs {@link PermitContender}s on a read-write lock with a limited number of readers, and checks their exclusion.
 * Every third seed has them.
 */
final class PermitWorkload {
    static final int READERS_MAX = 2;

    private static final int CONTENDERS = 4;

    /** Kept low because {@link CommittedLog} reads every key at every revision. */
    private static final int APPENDS_MAX = 24;

    private final List<PermitContender> contenders;
    private int appends;

    PermitWorkload(Simulation simulation, long seed) {
        contenders = IntStream.range(0, simulation.allows(Feature.PERMITS) && seed % 3 == 0 ? CONTENDERS : 0)
                .mapToObj(number ->
                        new PermitContender(simulation, this, number, new SplittableRandom(59 * seed + number)))
                .toList();
    }

    void start() {
        contenders.forEach(PermitContender::start);
    }

    boolean isExhausted() {
        return appends >= APPENDS_MAX;
    }

    void countAppend() {
        appends++;
    }

    /** Checks the contenders that consider themselves holders. */
    void check() {
        List<PermitContender> holders =
                contenders.stream().filter(PermitContender::holds).toList();
        require(
                holders.size() == 1 || holders.stream().noneMatch(PermitContender::writes),
                "WritersHoldAlone",
                "these hold the lock together: %s",
                holders);
        require(holders.size() <= READERS_MAX, "PermitsAreLimited", "these all have a permit: %s", holders);
    }
}
