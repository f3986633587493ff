package io.balsa.clientsim;

import io.balsa.client.BalsaClient;
import java.util.Random;

/** One feature of the client, as an application uses it, with the checks of its guarantees. Thread-safe. */
interface Workload {
    /** Opens what stays open during the whole scenario. No fault has begun yet. */
    default void open(BalsaClient client) {}

    /** Performs one random operation. It may throw a {@code BalsaException} only during faults. */
    void step(BalsaClient client, Random random) throws InterruptedException;

    /** Checks the results, after the faults and all operations have ended. Runs on the scenario's thread. */
    default void check(BalsaClient operator) {}
}
