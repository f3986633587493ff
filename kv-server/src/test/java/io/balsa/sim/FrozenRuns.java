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
    private static final Map<Feature, Long> FIRST_SEEDS = Map.of(
            Feature.SMALL_TURN_BUDGETS, 10_001L,
            Feature.MIXED_VERSIONS, 10_001L,
            Feature.HISTORY, 11_001L,
            Feature.HISTORY_FREEZE, 12_001L,
            Feature.PASSWORDS, 12_101L,
            Feature.LONG_KEYS, 13_002L,
            Feature.WALL_CLOCKS, 14_001L,
            Feature.LARGE_VALUES, 15_011L);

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
