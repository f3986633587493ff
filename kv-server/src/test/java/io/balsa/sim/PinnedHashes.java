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
            1L, "6fe413fd8ec4ec55",
            2L, "c070a8c72b303a1f",
            3L, "f8f44fd8818822b8",
            5L, "ea2d3f2abd98aeca",
            8L, "fba2c7a121df2c61",
            10L, "d265b62dd4702e11",
            893L, "335f8e5eb9892222",
            1336L, "7f4ba682933b9717"));

    private PinnedHashes() {}

    static String compute(long seed) {
        return Long.toHexString(FrozenRuns.run(seed).hash());
    }
}
