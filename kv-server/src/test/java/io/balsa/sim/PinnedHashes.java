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
            1L, "9b4b2053a86b3664",
            2L, "616db52432991b14",
            3L, "5253940dd60fd51d",
            5L, "27d43c96f6785e71",
            8L, "d611e1df63ab2bec",
            10L, "332b087778139311",
            893L, "a32adca567616658",
            1336L, "f1ebe980c5964c7"));

    private PinnedHashes() {}

    static String compute(long seed) {
        return Long.toHexString(FrozenRuns.run(seed).hash());
    }
}
