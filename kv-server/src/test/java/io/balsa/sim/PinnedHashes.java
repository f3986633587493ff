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
            3L, "645ec4349a2c43c",
            5L, "650b6b67383b1001",
            8L, "32466aa97c06bda9",
            10L, "4989eeed4f57e13c",
            893L, "aeed9ea40288a2b6",
            1336L, "ade0512e83bc88b2"));

    private PinnedHashes() {}

    static String compute(long seed) {
        return Long.toHexString(FrozenRuns.run(seed).hash());
    }
}
