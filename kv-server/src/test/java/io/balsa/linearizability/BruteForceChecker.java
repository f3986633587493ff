package io.balsa.linearizability;

import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A brute-force oracle for small histories of one key. It tries every order, and every revision for each write with an
 * unknown outcome. It shares no code with {@link Register}, so it checks the model as well as the search.
 */
final class BruteForceChecker {
    private final List<Operation> operations;
    private final Set<State> visited = new HashSet<>();

    /** {@code done} has one bit for each operation; {@code key} is null while the key does not exist. */
    private record State(int done, @Nullable KeyValue key, long revision) {
        long modRevision() {
            return key == null ? 0 : key.modRevision();
        }
    }

    private BruteForceChecker(List<Operation> operations) {
        this.operations = operations;
    }

    static boolean isLinearizable(List<Operation> operations) {
        if (operations.size() >= Integer.SIZE) {
            throw new IllegalArgumentException("too many operations: " + operations.size());
        }
        return new BruteForceChecker(operations).search(new State(0, null, 0));
    }

    private boolean search(State state) {
        if (!visited.add(state)) {
            return false;
        }
        long firstCompletion = Long.MAX_VALUE;
        // The revision never decreases, so this bounds the revision of the next write.
        long firstRevision = Long.MAX_VALUE;
        for (int i = 0; i < operations.size(); i++) {
            Operation operation = operations.get(i);
            if ((state.done & 1 << i) == 0 && operation.completion() == Operation.Completion.OK) {
                firstCompletion = Math.min(firstCompletion, operation.completedAt());
                firstRevision = Math.min(firstRevision, operation.revision());
            }
        }
        if (firstCompletion == Long.MAX_VALUE) {
            return true;
        }
        for (int i = 0; i < operations.size(); i++) {
            Operation operation = operations.get(i);
            if ((state.done & 1 << i) == 0
                    && operation.invokedAt() < firstCompletion
                    && searchAfter(
                            operation, new State(state.done | 1 << i, state.key, state.revision), firstRevision)) {
                return true;
            }
        }
        return false;
    }

    private boolean searchAfter(Operation operation, State state, long revisionMax) {
        if (operation.completion() == Operation.Completion.OK) {
            long revision = operation.revision();
            return operation.mutated()
                    ? revision > state.revision
                            && isChange(operation, state)
                            && search(changed(operation, state, revision))
                    : revision >= state.revision
                            && isObservation(operation, state)
                            && search(new State(state.done, state.key, revision));
        }
        if (operation.completion() == Operation.Completion.INFO && changes(operation, state)) {
            for (long revision = state.revision + 1; revision <= revisionMax; revision++) {
                if (search(changed(operation, state, revision))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean changes(Operation operation, State state) {
        return operation.precondition().holds(state.modRevision())
                && (operation.kind() == Operation.Kind.PUT
                        || (operation.kind() == Operation.Kind.DELETE && state.key != null));
    }

    private static State changed(Operation operation, State state, long revision) {
        KeyValue old = state.key;
        KeyValue key = operation.kind() == Operation.Kind.DELETE
                ? null
                : new KeyValue(
                        operation.key(),
                        operation.value(),
                        old == null ? 1 : old.version() + 1,
                        old == null ? revision : old.createRevision(),
                        revision);
        return new State(state.done, key, revision);
    }

    /** Whether the response is that of a write that changes the key in this state. */
    private static boolean isChange(Operation operation, State state) {
        if (!changes(operation, state)) {
            return false;
        }
        if (operation.outcome() instanceof Outcome.Written written) {
            KeyValue key = Objects.requireNonNull(changed(operation, state, written.revision()).key);
            return written.version() == key.version()
                    && written.createRevision() == key.createRevision()
                    && (written.previous() == null || written.previous().equals(state.key));
        }
        return operation.outcome() instanceof Outcome.Deleted deleted
                && (deleted.previous() == null || deleted.previous().equals(state.key));
    }

    /** Whether the response is that of a read, a failed precondition or a delete of a missing key in this state. */
    private static boolean isObservation(Operation operation, State state) {
        if (operation.read() != null) {
            return Objects.equals(operation.read().keyValue(), state.key);
        }
        boolean holds = operation.precondition().holds(state.modRevision());
        return operation.outcome() instanceof Outcome.PreconditionFailed failed
                ? !holds && failed.modRevision() == state.modRevision()
                : holds && state.key == null;
    }
}
