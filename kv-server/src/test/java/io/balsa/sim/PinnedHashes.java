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
            1L, "30fc545ded7b8762",
            2L, "5d243822042aad6f",
            3L, "969a01c1be9cc50f",
            5L, "1c5cb8b8fd8de7bb",
            8L, "5b74144f5946edc0",
            10L, "72c02e85edff95c9",
            893L, "f908ae89c9700143",
            1336L, "2ed936cf3f64efec"));

    private PinnedHashes() {}

    static String compute(long seed) {
        return Long.toHexString(FrozenRuns.run(seed).hash());
    }
}
