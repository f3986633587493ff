package io.balsa.sim;

import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Runs seeds with a fixed set of features, so that a new {@link Feature} does not change their events. Only pinned hashes, regression
 * seeds and planted bugs use these runs.
 */
public final class FrozenRuns {
    /**
     * The lowest frozen seed that has each feature. No frozen run has an unlisted feature. To pin a run that needs one, list it with a
     * seed above all seeds that are already pinned.
     */
    private static final Map<Feature, Long> FIRST_SEEDS = Map.ofEntries(
            Map.entry(Feature.SMALL_TURN_BUDGETS, 10_001L),
            Map.entry(Feature.LEASE_ACCESS, 10_001L),
            Map.entry(Feature.HISTORY, 11_001L),
            Map.entry(Feature.HISTORY_FREEZE, 12_001L),
            Map.entry(Feature.PASSWORDS, 12_101L),
            Map.entry(Feature.WRITE_SESSIONS, 9_000_000_000L),
            Map.entry(Feature.LONG_KEYS, 13_002L),
            Map.entry(Feature.WALL_CLOCKS, 14_001L),
            Map.entry(Feature.LARGE_VALUES, 15_011L),
            Map.entry(Feature.SLOW_SERVERS, 160_000_000L),
            Map.entry(Feature.LOG_LOSS, 160_000_000L),
            Map.entry(Feature.REVISION_ADVANCE, 160_000_000L),
            Map.entry(Feature.NO_OPERATOR_USER, 160_000_000L),
            Map.entry(Feature.BACKLOGS, 960_000_000L),
            Map.entry(Feature.BACKGROUND_FLUSHES, 1_100_000_000L),
            Map.entry(Feature.LEADER_STALLS, 1_200_000_000L),
            Map.entry(Feature.STEP_DOWN, 10_000_000_000L),
            Map.entry(Feature.COMMIT_NOTICES, 13_000_000_000L),
            Map.entry(Feature.COMBINED_RENEWALS, 14_000_000_000L),
            Map.entry(Feature.PERMITS, 15_000_000_000L),
            Map.entry(Feature.UNRECORDED_VALUES, 16_000_000_000L));

    private FrozenRuns() {}

    static Set<Feature> features(long seed) {
        return FIRST_SEEDS.entrySet().stream()
                .filter(first -> seed >= first.getValue())
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Calls {@link Simulation#run(long, Set)} with the seed's frozen features. */
    public static Simulation.Result run(long seed) {
        return Simulation.run(seed, features(seed));
    }

    /** Calls {@link Simulation#runBlackBox} with the seed's frozen features. */
    public static Simulation.Result runBlackBox(long seed) {
        return Simulation.runBlackBox(seed, features(seed));
    }
}
