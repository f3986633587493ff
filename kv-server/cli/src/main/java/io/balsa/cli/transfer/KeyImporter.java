package io.balsa.cli.transfer;

import io.balsa.client.BalsaClient;
import io.balsa.client.CallOption;
import io.balsa.client.Consistency;
import io.balsa.client.Key;
import io.balsa.client.KeyValue;
import io.balsa.client.PreconditionFailedException;
import io.balsa.client.PutResult;
import io.balsa.client.UnknownOutcomeException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * Compares each imported entry with the key in the cluster, and writes it if needed. Every put is conditional on the
 * key being unchanged since the comparison, and a concurrent write leads to a new comparison.
 *
 * <p>Conditional puts are also safe to retry without idempotency keys. The servers remember only a limited number of
 * those, so a large import would evict the ones of all other clients.
 */
final class KeyImporter {
    private static final int ATTEMPTS_MAX = 8;
    private static final CallOption LATEST = CallOption.consistency(Consistency.LINEARIZABLE);

    private final BalsaClient client;
    private final LeasePolicy leases;
    private final boolean overwrite;
    private final List<CallOption> fence;

    KeyImporter(BalsaClient client, LeasePolicy leases, boolean overwrite, List<CallOption> fence) {
        this.client = client;
        this.leases = leases;
        this.overwrite = overwrite;
        this.fence = fence;
    }

    /** An action, with the revision and the value size of the key that it replaces; both are 0 for a new key or after a write. */
    record Result(Action action, long modRevision, int valueBytes) {}

    /** Returns what {@link #write} would do now. */
    CompletableFuture<Result> compare(Entry entry) {
        return read(entry)
                .thenApply(current -> new Result(
                        decide(entry, current),
                        current.map(KeyValue::modRevision).orElse(0L),
                        current.map(found -> found.value().remaining()).orElse(0)));
    }

    /** Imports one entry. If {@code probablyAbsent}, it tries to create the key without reading it first. */
    CompletableFuture<Result> write(Entry entry, boolean probablyAbsent) {
        CompletableFuture<Optional<KeyValue>> current =
                probablyAbsent ? CompletableFuture.completedFuture(Optional.empty()) : read(entry);
        return current.thenCompose(found -> attempt(entry, found, 1, Action.UNCHANGED))
                .thenApply(action -> new Result(action, 0, 0));
    }

    /**
     * Makes one attempt to write the entry. If the cluster already has the value, returns {@code ifEqual}. This lets a
     * retry report the action of a previous attempt whose outcome was unknown.
     */
    private CompletableFuture<Action> attempt(Entry entry, Optional<KeyValue> current, int number, Action ifEqual) {
        Action action = decide(entry, current);
        if (!action.writes()) {
            return CompletableFuture.completedFuture(action == Action.UNCHANGED ? ifEqual : action);
        }
        return put(entry, current).thenApply(written -> action).exceptionallyCompose(thrown -> {
            Throwable failure = cause(thrown);
            boolean unknown = failure instanceof UnknownOutcomeException;
            if (number == ATTEMPTS_MAX || !(unknown || failure instanceof PreconditionFailedException)) {
                return CompletableFuture.failedFuture(failure);
            }
            return read(entry)
                    .exceptionallyCompose(unreadable -> CompletableFuture.failedFuture(unknown ? failure : unreadable))
                    .thenCompose(found -> attempt(entry, found, number + 1, unknown ? action : ifEqual));
        });
    }

    private Action decide(Entry entry, Optional<KeyValue> current) {
        if (current.isEmpty()) {
            return Action.CREATE;
        }
        boolean isLeased = current.get().lease() != 0;
        if (isLeased == leases.expires(entry) && current.get().value().equals(ByteBuffer.wrap(entry.value()))) {
            return Action.UNCHANGED;
        }
        if (!overwrite) {
            return Action.CONFLICT;
        }
        return isLeased && !leases.expires(entry) ? Action.OVERWRITE_LEASED : Action.OVERWRITE;
    }

    private CompletableFuture<Optional<KeyValue>> read(Entry entry) {
        return client.getAsync(Key.of(entry.key()), LATEST);
    }

    private CompletableFuture<PutResult> put(Entry entry, Optional<KeyValue> current) {
        Key key = Key.of(entry.key());
        CallOption[] options =
                Stream.concat(leases.putOptions(entry).stream(), fence.stream()).toArray(CallOption[]::new);
        return current.isEmpty()
                ? client.createAsync(key, entry.value(), options)
                : client.compareAndSetAsync(key, entry.value(), current.get().modRevision(), options);
    }

    static Throwable cause(Throwable thrown) {
        return thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
    }
}
