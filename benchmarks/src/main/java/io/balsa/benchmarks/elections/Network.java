package io.balsa.benchmarks.elections;

import java.util.Arrays;
import java.util.SplittableRandom;

/** Decides how long each message takes and whether it arrives. Each direction of a link can be cut separately. */
final class Network {
    static final long NEVER = -1;

    private static final int DELAY_MICROS_MIN = 500;
    private static final int DELAY_MICROS_MAX = 1_500;
    private static final int LATE_MICROS_MAX = 500_000;
    private static final int WITHIN_A_MACHINE_MICROS = 50;

    private final SplittableRandom random;
    private final boolean[][] cut;
    private int lostPercent;
    private int latePercent;

    Network(int nodes, SplittableRandom random) {
        this.cut = new boolean[nodes + 1][nodes + 1];
        this.random = random;
    }

    /** Returns the delay of a message that is sent now, or {@link #NEVER} if it is lost. */
    long delayMicros(int from, int to) {
        if (from == to) {
            return WITHIN_A_MACHINE_MICROS;
        }
        // Use the same random numbers even on a cut link, so that a cut does not affect messages on other links.
        long delay = random.nextInt(DELAY_MICROS_MIN, DELAY_MICROS_MAX);
        int chance = random.nextInt(100);
        if (cut[from][to] || chance < lostPercent) {
            return NEVER;
        }
        return chance < lostPercent + latePercent ? delay + random.nextInt(LATE_MICROS_MAX) : delay;
    }

    /** Returns the delay of an order to the shared resource, which is always reachable. */
    long delayToResourceMicros() {
        return random.nextInt(DELAY_MICROS_MIN, DELAY_MICROS_MAX);
    }

    void cut(int from, int to) {
        cut[from][to] = true;
    }

    boolean isCut(int from, int to) {
        return cut[from][to];
    }

    /** Sets the percentages of messages that are lost, and that are delayed by up to half a second. */
    void disturb(int percentLost, int percentLate) {
        lostPercent = percentLost;
        latePercent = percentLate;
    }

    void heal() {
        disturb(0, 0);
        for (boolean[] links : cut) {
            Arrays.fill(links, false);
        }
    }
}
