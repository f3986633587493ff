package io.balsa.tools.faults;

import java.io.IOException;
import java.util.List;

/** Injects one kind of fault into a real cluster, and checks the cluster's reaction. */
interface Scenario {
    /** Returns the name that {@code --only} selects. */
    String name();

    /** Returns the one-line description that {@code --list} prints. */
    String description();

    /** Returns the programs that this scenario needs in addition to the common ones. */
    default List<String> requiredTools() {
        return List.of();
    }

    /** Returns the planted bug with which the scenario must fail. */
    PlantedBug control();

    /** Returns text that the failure caused by {@link #control} must contain. */
    String expectedControlFailure();

    /**
     * Injects the fault under load, repairs it, and leaves all servers ready. Violations are recorded in the trial's
     * history or thrown as {@link AssertionError}.
     *
     * @param number the round number, starting at 0
     */
    void round(Trial trial, int number) throws IOException, InterruptedException;

    /** Returns all scenarios in execution order. */
    static List<Scenario> all() {
        return List.of(
                new PowerCutOfOne(),
                new PowerCutOfAll(),
                new PowerCutAheadOfDisk(),
                new UnresponsiveLeader(UnresponsiveLeader.Cause.PAUSED),
                new UnresponsiveLeader(UnresponsiveLeader.Cause.FROZEN),
                new FailingDisk(FailingDisk.Cause.IO_ERROR),
                new FailingDisk(FailingDisk.Cause.READ_ONLY),
                new DamagedPages(),
                new FullDisk());
    }
}
