package io.balsa.sim;

import java.util.Map;
import java.util.TreeMap;

/**
 * What some seeds must hash to, on every JDK. A change of the server or of the simulation that changes what happens
 * changes them; if all seeds still pass, {@code kv-server/simulate --check-hash} prints the ones to write down here.
 */
final class PinnedHashes {
    static final Map<Long, String> OF_SEEDS = new TreeMap<>(Map.of(
            1L, "9b4b2053a86b3664",
            2L, "616db52432991b14",
            3L, "5253940dd60fd51d",
            5L, "27d43c96f6785e71",
            8L, "d611e1df63ab2bec",
            10L, "332b087778139311",
            893L, "a32adca567616658",
            1336L, "f1ebe980c5964c7"));

    private PinnedHashes() {}

    static String now(long seed) {
        return Long.toHexString(FrozenRuns.run(seed).hash());
    }
}
