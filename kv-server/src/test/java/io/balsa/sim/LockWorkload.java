package io.balsa.sim;

import static io.balsa.sim.SimulationFailure.require;

import io.balsa.kv.Key;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** Runs {@link LockContender}s that compete for one lock, and checks mutual exclusion and fencing. */
final class LockWorkload {
    static final Key LOCK = Key.of("l");

    private static final int COUNT = 3;

    final StepDowns stepDowns;
    private final List<LockContender> contenders;
    /** The highest fencing token that a contender has received. */
    private long lastFence;
    /** The store's revision in the response that granted {@link #lastFence}. */
    private long lastRevision;

    LockWorkload(Simulation simulation, long seed) {
        stepDowns = new StepDowns(simulation, seed, () -> lastFence);
        contenders = IntStream.range(0, COUNT)
                .mapToObj(
                        number -> new LockContender(simulation, this, number, new SplittableRandom(53 * seed + number)))
                .toList();
    }

    void start() {
        contenders.forEach(LockContender::start);
        stepDowns.start();
    }

    /** Records an acquisition, and checks that no other contender still considers itself the holder. */
    void checkAcquired(LockContender holder, long fence, long revision) {
        for (LockContender other : contenders) {
            require(
                    other == holder || !other.considersItselfHolder(),
                    "OneHolder",
                    "%s holds the lock with fence %d, but %s still considers itself the holder",
                    holder,
                    fence,
                    other);
        }
        if (fence > lastFence) {
            lastFence = fence;
            lastRevision = revision;
        }
    }

    /**
     * Checks that no newer holder had the lock when a write with this fencing token was applied at {@code revision}.
     */
    void checkFencedWrite(long fence, long revision) {
        require(
                fence >= lastFence || revision <= lastRevision,
                "FencedWritesRequireTheLock",
                "a write with fence %d was applied at revision %d; %d held the lock at revision %d",
                fence,
                revision,
                lastFence,
                lastRevision);
    }
}
