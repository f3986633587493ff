package io.balsa.raft;

import java.util.random.RandomGenerator;

/** Picks randomized timeouts, in ticks. */
final class Timers {
    private final RaftConfig config;
    private final RandomGenerator random;
    private final AdaptiveElectionTimeout patience;

    Timers(RaftConfig config, RandomGenerator random) {
        this.config = config;
        this.random = random;
        this.patience = new AdaptiveElectionTimeout(config);
    }

    /**
     * Returns a random election timeout (§5.2) of at least {@link AdaptiveElectionTimeout#electionTicksMin}. The range
     * keeps the configured ratio of maximum to minimum.
     */
    int electionTicks() {
        int min = patience.electionTicksMin();
        return random.nextInt(min, (int) ((long) min * config.electionTicksMax() / config.electionTicksMin()));
    }

    AdaptiveElectionTimeout patience() {
        return patience;
    }

    /** Returns how long to wait after yielding to another server, so that it has time to win its election. */
    int rivalsTurnTicks() {
        return 2 * config.staggerTicks() + ticksBelow(2 * config.staggerTicks());
    }

    /** Returns a random number from 0 to {@code bound - 1}. */
    int ticksBelow(int bound) {
        return random.nextInt(bound);
    }
}
