package io.balsa.cli.verify;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks that each lock had at most one holder at a time:
 *
 * <ul>
 *   <li>No client acquires the lock while another is certain to hold it.
 *   <li>Fencing tokens are unique, and a client that requests the lock after another acquired it gets a greater one.
 *   <li>No write is applied after a write with a greater fencing token.
 * </ul>
 */
final class LockChecker {
    /** One fenced write. */
    private record Effect(long revision, LockHold hold) {}

    private LockChecker() {}

    /** Describes the first violation of each kind for each lock. */
    static List<String> violations(Collection<LockHold> holds) {
        Map<String, List<LockHold>> byLock =
                holds.stream().collect(Collectors.groupingBy(LockHold::lock, TreeMap::new, Collectors.toList()));
        List<@Nullable String> found = new ArrayList<>();
        for (List<LockHold> lockHolds : byLock.values()) {
            found.add(firstEarlyHold(
                    "Two clients held the same lock at the same time:",
                    lockHolds,
                    LockHold::acquiredNanos,
                    LockHold::heldUntilNanos));
            found.add(firstEarlyHold(
                    "A later holder has a smaller fencing token:",
                    lockHolds,
                    LockHold::fence,
                    LockHold::requestedNanos));
            found.add(sharedFence(lockHolds));
            found.add(lateWrite(lockHolds));
        }
        return found.stream().filter(text -> text != null).map(String::valueOf).toList();
    }

    /**
     * Finds a lock acquisition that happened too early. Sorts the holds by {@code order}; each must have been acquired
     * no earlier than the time that {@code bound} returns for every hold before it. Describes the first violation, or
     * returns null if there is none.
     */
    private static @Nullable String firstEarlyHold(
            String title, List<LockHold> holds, ToLongFunction<LockHold> order, ToLongFunction<LockHold> bound) {
        LockHold furthest = null;
        for (LockHold next :
                holds.stream().sorted(Comparator.comparingLong(order)).toList()) {
            if (furthest != null && next.acquiredNanos() < bound.applyAsLong(furthest)) {
                return text(title, furthest, next);
            }
            if (furthest == null || bound.applyAsLong(next) > bound.applyAsLong(furthest)) {
                furthest = next;
            }
        }
        return null;
    }

    private static @Nullable String sharedFence(List<LockHold> holds) {
        Map<Long, LockHold> byFence = new HashMap<>();
        for (LockHold hold : holds) {
            LockHold other = byFence.put(hold.fence(), hold);
            if (other != null) {
                return text("Two holders had the same fencing token:", other, hold);
            }
        }
        return null;
    }

    private static @Nullable String lateWrite(List<LockHold> holds) {
        List<Effect> effects = holds.stream()
                .flatMap(hold -> hold.writes().stream().map(revision -> new Effect(revision, hold)))
                .sorted(Comparator.comparingLong(Effect::revision))
                .toList();
        for (int i = 1; i < effects.size(); i++) {
            LockHold before = effects.get(i - 1).hold();
            Effect late = effects.get(i);
            if (late.hold().fence() < before.fence()) {
                return text(
                        "The write at revision " + late.revision()
                                + " was applied after another client had acquired the lock:",
                        before,
                        late.hold());
            }
        }
        return null;
    }

    private static String text(String title, LockHold one, LockHold other) {
        return title + "\n  " + one + "\n  " + other;
    }
}
