package io.balsa.linearizability;

import io.balsa.kv.Key;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reduces a non-linearizable history to a minimal set of contradictory responses.
 *
 * <p>To leave an answer out is to forget what the server said. A read then says nothing at all, and a write may have taken effect or not. So
 * whatever is wrong without the answer is as wrong with it.
 *
 * @param answers by invocation
 * @param otherWrites of the same keys until then, which may have taken effect or not: with them, too, nothing explains the answers
 */
public record CounterExample(List<Operation> answers, int otherWrites) {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Of the search in a part of a history, beyond a step for each operation: a part counts as wrong if that is easy to see. */
    private static final int DETOURS_MAX = 5_000;

    private static final int SUSPECTS_MAX = 200;
    private static final int ANSWERS_MAX = 20;

    public CounterExample {
        answers = List.copyOf(answers);
    }

    /** Null when none is small and easy to see; that the history is wrong stands all the same. */
    public static @Nullable CounterExample of(History history) {
        List<Operation> operations = history.operations();
        if (!isWrong(operations)) {
            return null;
        }
        return new Search(shortestBeginning(operations)).run();
    }

    private static boolean isWrong(List<Operation> operations) {
        return LinearizabilityChecker.check(operations, operations.size() + DETOURS_MAX)
                instanceof LinearizabilityChecker.Verdict.Violation;
    }

    private static boolean isAnswer(Operation operation) {
        return switch (operation.completion()) {
            case OK -> true;
            case FAIL -> operation.kind() != Operation.Kind.GET;
            case INFO -> false;
        };
    }

    /** The history until the first answer with which it is wrong. */
    private static List<Operation> shortestBeginning(List<Operation> operations) {
        long[] ends = operations.stream()
                .filter(CounterExample::isAnswer)
                .mapToLong(Operation::completedAt)
                .sorted()
                .toArray();
        int low = 0;
        int high = ends.length - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (isWrong(until(ends[middle], operations))) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return until(ends[low], operations);
    }

    /** The operations as they were at a position of the history: what was under way had no answer yet. */
    private static List<Operation> until(long position, List<Operation> operations) {
        List<Operation> begun = new ArrayList<>();
        for (Operation operation : operations) {
            if (operation.invokedAt() <= position) {
                keep(operation, operation.completedAt() <= position, begun);
            }
        }
        return begun;
    }

    private static void keep(Operation operation, boolean withAnswer, List<Operation> kept) {
        if (withAnswer) {
            kept.add(operation);
        } else if (operation.kind() != Operation.Kind.GET) {
            kept.add(operation.withoutAnswer());
        }
    }

    /** For the smallest contradiction in a history that ends with one. Used once. */
    private static final class Search {
        private final List<Operation> operations;
        private final List<Operation> answers;
        private final long deadlineNanos = System.nanoTime() + PATIENCE_NANOS;

        Search(List<Operation> operations) {
            this.operations = operations;
            this.answers = operations.stream().filter(CounterExample::isAnswer).toList();
        }

        @Nullable
        CounterExample run() {
            Collection<Operation> kept = contradiction();
            if (kept.size() > ANSWERS_MAX) {
                return null;
            }
            List<Operation> shown = kept.stream()
                    .sorted(Comparator.comparingLong(Operation::invokedAt))
                    .toList();
            return new CounterExample(shown, withOnly(kept).size() - shown.size());
        }

        /** The last answer alone, or with another one, or else what is left when as many as possible are left out. */
        private Collection<Operation> contradiction() {
            Operation culprit = answers.stream()
                    .max(Comparator.comparingLong(Operation::completedAt))
                    .orElseThrow();
            if (isStillWrong(List.of(culprit))) {
                return List.of(culprit);
            }
            for (Operation suspect : suspects(culprit)) {
                if (isStillWrong(List.of(culprit, suspect))) {
                    return List.of(culprit, suspect);
                }
            }
            Set<Operation> kept = new HashSet<>(answers);
            for (int size = answers.size() / 2; size > 0; size /= 2) {
                thinOut(kept, size);
            }
            return kept;
        }

        /**
         * The likeliest first: those of its key, the latest in front; the greatest revision that was known before it; and its own revision once
         * more.
         */
        private List<Operation> suspects(Operation culprit) {
            List<Operation> suspects = answers.stream()
                    .filter(other -> !other.equals(culprit) && other.key().equals(culprit.key()))
                    .sorted(Comparator.comparingLong(Operation::completedAt).reversed())
                    .limit(SUSPECTS_MAX)
                    .collect(Collectors.toCollection(ArrayList::new));
            answers.stream()
                    .filter(other ->
                            other.completion() == Operation.Completion.OK && other.completedAt() < culprit.invokedAt())
                    .max(Comparator.comparingLong(Operation::revision))
                    .ifPresent(suspects::add);
            answers.stream()
                    .filter(other -> !other.equals(culprit) && sharesRevision(culprit, other))
                    .limit(SUSPECTS_MAX)
                    .forEach(suspects::add);
            return suspects;
        }

        private static boolean sharesRevision(Operation one, Operation other) {
            Set<Long> revisions = revisions(one);
            return revisions(other).stream().anyMatch(revisions::contains);
        }

        /** Of the changes that the answer tells of. */
        private static Set<Long> revisions(Operation answer) {
            if (answer.completion() != Operation.Completion.OK) {
                return Set.of();
            }
            long seen = LinearizabilityChecker.modRevisionSeen(answer);
            return answer.mutated() ? Set.of(answer.revision()) : seen == 0 ? Set.of() : Set.of(seen);
        }

        /** Leaves out as many answers as it can, so many at a time, the oldest first. */
        private void thinOut(Set<Operation> kept, int size) {
            for (int from = 0; from < answers.size(); from += size) {
                List<Operation> some = answers.subList(from, Math.min(answers.size(), from + size));
                Set<Operation> others = new HashSet<>(kept);
                if (others.removeAll(some) && !others.isEmpty() && isStillWrong(others)) {
                    kept.retainAll(others);
                }
            }
        }

        private boolean isStillWrong(Collection<Operation> kept) {
            return System.nanoTime() - deadlineNanos < 0 && isWrong(withOnly(kept));
        }

        /** The history with only these answers. Writes of keys without any explain nothing and are left out. */
        private List<Operation> withOnly(Collection<Operation> kept) {
            Set<Key> keys = kept.stream().map(Operation::key).collect(Collectors.toCollection(TreeSet::new));
            Set<Operation> answered = Set.copyOf(kept);
            List<Operation> left = new ArrayList<>();
            for (Operation operation : operations) {
                if (keys.contains(operation.key())) {
                    keep(operation, answered.contains(operation), left);
                }
            }
            return left;
        }
    }
}
