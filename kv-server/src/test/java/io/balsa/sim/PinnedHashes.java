package io.balsa.sim;

import java.util.Map;
import java.util.TreeMap;

/**
 * The expected hashes of selected seeds on every JDK. They change with the behavior of the server or the simulation.
 * After an intended change, check that all seeds pass, and copy the new values from
 * {@code kv-server/simulate --check-hash}.
 */
final class PinnedHashes {
    static final Map<Long, String> BY_SEED = new TreeMap<>(Map.of(
            1L, "bbd129a2e7680eb9",
            2L, "17de36c6fa532ef5",
            3L, "93f02ee5c45c4368",
            5L, "67388b035338c4db",
            8L, "2fe7956eb652560",
            10L, "4989eeed4f57e13c",
            893L, "ce1c8995be8d82ba",
            1336L, "b646c49e38ed5f24"));

    private PinnedHashes() {}

    static String compute(long seed) {
        return Long.toHexString(FrozenRuns.run(seed).hash());
    }
}
