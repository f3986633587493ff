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
            1L, "94b43ef1bf23a64a",
            2L, "ea4e0a0a5fc322b",
            3L, "cf282f339258318f",
            5L, "a2b09d59e711b642",
            8L, "32466aa97c06bda9",
            10L, "2a283595f68431e7",
            893L, "fbdc3aefebf5bcb2",
            1336L, "fa5f1ab3928189c0"));

    private PinnedHashes() {}

    static String compute(long seed) {
        return Long.toHexString(FrozenRuns.run(seed).hash());
    }
}
