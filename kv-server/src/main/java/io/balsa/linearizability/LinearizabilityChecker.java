package io.balsa.linearizability;

import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that a history is linearizable: each operation takes effect atomically between its invocation and completion.
 *
 * <p>The check has two phases. The store's revision is a single counter, so these rules are checked across all keys:
 *
 * <ul>
 *   <li>(a) No two changes have the same revision.
 *   <li>(b) A change has a higher revision than every operation that completed before it was invoked.
 *   <li>(c) A read or failed precondition has at least the revision of every operation that completed before it was
 *       invoked. If responses report only the key's revision, this rule is checked for each key separately.
 * </ul>
 *
 * <p>Linearizability is a local property, so each key is then checked independently: {@link RegisterSearch} looks for a
 * valid order of its operations.
 *
 * <p>Stateless and thread-safe.
 */
public final class LinearizabilityChecker {
    /** The default limit on the configurations that the search visits for one key. */
    static final int CONFIGURATIONS_MAX = 2_000_000;

    private LinearizabilityChecker() {}

    /** The result of a check. */
    public sealed interface Verdict {
        /** A valid order exists; {@code configurations} is the number of search states visited. */
        record Linearizable(int operations, long configurations) implements Verdict {}

        /** No valid order exists. */
        record Violation(String explanation) implements Verdict {}

        /** The search reached its limit. The result is unknown and must not be treated as a pass. */
        record TooHard(Key key, long configurations) implements Verdict {}
    }

    public static Verdict check(History history) {
        return check(history, CONFIGURATIONS_MAX);
    }

    /** Checks a history, giving up on a key after {@code configurationsMax} configurations. */
    public static Verdict check(History history, int configurationsMax) {
        return check(history.operations(), configurationsMax);
    }

    static Verdict check(List<Operation> operations, int configurationsMax) {
        Map<Key, List<Operation>> byKey = new TreeMap<>();
        for (Operation operation : operations) {
            byKey.computeIfAbsent(operation.key(), key -> new ArrayList<>()).add(operation);
        }
        String explanation = checkRevisionOrder(operations.stream()
                .filter(LinearizabilityChecker::reportsStoreRevision)
                .toList());
        for (List<Operation> keyOperations : byKey.values()) {
            if (explanation.isEmpty() && !keyOperations.getFirst().reportsStoreRevision()) {
                explanation = checkRevisionOrder(keyOperations);
            }
        }
        if (explanation.isEmpty()) {
            explanation = checkUniqueRevisions(operations);
        }
        if (!explanation.isEmpty()) {
            return new Verdict.Violation(explanation);
        }
        long configurations = 0;
        Verdict.TooHard tooHard = null;
        for (Map.Entry<Key, List<Operation>> entry : byKey.entrySet()) {
            RegisterSearch search = new RegisterSearch(entry.getValue(), configurationsMax);
            switch (search.run()) {
                case LINEARIZABLE -> configurations += search.configurations();
                case NOT_LINEARIZABLE -> {
                    return new Verdict.Violation(search.explanation());
                }
                case LIMIT_REACHED -> tooHard = new Verdict.TooHard(entry.getKey(), search.configurations());
            }
        }
        return tooHard == null ? new Verdict.Linearizable(operations.size(), configurations) : tooHard;
    }

    /**
     * Returns whether the revision in the response is the store's current revision, and not just the key's modification
     * revision. This is always true for a write that changed the key.
     */
    private static boolean reportsStoreRevision(Operation operation) {
        return operation.reportsStoreRevision() || operation.mutated();
    }

    /** Checks rules (b) and (c), and returns a description of a violation or an empty string. */
    private static String checkRevisionOrder(List<Operation> operations) {
        List<Operation> successful = operations.stream()
                .filter(operation -> operation.completion() == Operation.Completion.OK)
                .toList();
        List<Operation> byInvocation = sorted(successful, Comparator.comparingLong(Operation::invokedAt));
        List<Operation> byCompletion = sorted(successful, Comparator.comparingLong(Operation::completedAt));
        Operation latest = null; // The completed operation with the highest revision.
        int completed = 0;
        for (Operation operation : byInvocation) {
            while (byCompletion.get(completed).completedAt() < operation.invokedAt()) {
                Operation done = byCompletion.get(completed++);
                latest = latest == null || done.revision() > latest.revision() ? done : latest;
            }
            if (latest == null) {
                continue;
            }
            if (operation.revision() < latest.revision()
                    || (operation.revision() == latest.revision() && operation.mutated())) {
                return "The revision did not advance: revision " + latest.revision() + " was seen by\n  " + latest
                        + "\nand afterwards, revision " + operation.revision() + " by\n  " + operation;
            }
        }
        return "";
    }

    private static List<Operation> sorted(List<Operation> operations, Comparator<Operation> order) {
        return operations.stream().sorted(order).toList();
    }

    /** Checks rule (a), including changes that are known only because another operation observed them. */
    private static String checkUniqueRevisions(List<Operation> operations) {
        Map<Long, Operation> changes = new HashMap<>();
        Map<Long, Operation> seen = new HashMap<>();
        for (Operation operation : operations) {
            if (operation.completion() == Operation.Completion.OK && operation.mutated()) {
                Operation other = changes.put(operation.revision(), operation);
                if (other != null) {
                    return sharedRevision(operation.revision(), other, operation);
                }
                seen.put(operation.revision(), operation);
            }
        }
        for (Operation operation : operations) {
            long modRevision = modRevisionSeen(operation);
            Operation other = modRevision == 0 ? null : seen.putIfAbsent(modRevision, operation);
            if (other != null && !other.key().equals(operation.key())) {
                return sharedRevision(modRevision, other, operation);
            }
        }
        return "";
    }

    /** Returns the key's modification revision as observed by a read or a failed precondition, otherwise 0. */
    static long modRevisionSeen(Operation operation) {
        if (operation.outcome() instanceof Outcome.PreconditionFailed failed) {
            return failed.modRevision();
        }
        KeyValue seen = operation.read() == null ? null : operation.read().keyValue();
        return seen == null ? 0 : seen.modRevision();
    }

    private static String sharedRevision(long revision, Operation first, Operation second) {
        return "Two changes have revision " + revision + ":\n  " + first + "\n  " + second;
    }
}
