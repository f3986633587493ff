package io.balsa.cli.transfer;

import io.balsa.client.UnknownOutcomeException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies an asynchronous operation to every entry of a file, and counts the results. It keeps a bounded number of
 * operations in flight, which the client batches, and starts no more after a failure.
 */
final class Pass {
    private static final int IN_FLIGHT_MAX = 1_024;
    private static final int IN_FLIGHT_BYTES_MAX = 4 << 20;

    /** Receives the results in file order, on the calling thread. */
    interface Listener {
        void completed(Entry entry, KeyImporter.Result result, long done) throws IOException;
    }

    /** The first operation that failed. */
    record Failure(Entry entry, Throwable cause) {}

    private record Pending(Entry entry, CompletableFuture<KeyImporter.Result> result) {}

    private final Listener listener;
    private final Deque<Pending> inFlight = new ArrayDeque<>();
    private final Map<Action, Long> counts = new EnumMap<>(Action.class);
    private long done;
    private long inFlightBytes;
    private @Nullable Failure failure;

    private Pass(Listener listener) {
        this.listener = listener;
    }

    /** Runs the operation on every entry, and returns when none is in flight any more. */
    static Pass run(
            ImportFile file, Function<Entry, CompletableFuture<KeyImporter.Result>> operation, Listener listener)
            throws IOException {
        Pass pass = new Pass(listener);
        file.forEach(entry -> {
            while (pass.inFlight.size() >= IN_FLIGHT_MAX || pass.inFlightBytes >= IN_FLIGHT_BYTES_MAX) {
                pass.awaitOldest();
            }
            if (pass.failure == null) {
                pass.inFlight.add(new Pending(entry, operation.apply(entry)));
                pass.inFlightBytes += entry.value().length;
            }
        });
        while (!pass.inFlight.isEmpty()) {
            pass.awaitOldest();
        }
        return pass;
    }

    private void awaitOldest() throws IOException {
        Pending oldest = inFlight.remove();
        inFlightBytes -= oldest.entry().value().length;
        try {
            KeyImporter.Result result = oldest.result().join();
            counts.merge(result.action(), 1L, Long::sum);
            listener.completed(oldest.entry(), result, ++done);
        } catch (CompletionException failed) {
            Throwable cause = KeyImporter.cause(failed);
            // An unknown outcome takes precedence, because it must not be reported as "not applied".
            if (failure == null || (isUnknown(cause) && !isUnknown(failure.cause()))) {
                failure = new Failure(oldest.entry(), cause);
            }
        }
    }

    private static boolean isUnknown(Throwable cause) {
        return cause instanceof UnknownOutcomeException;
    }

    long count(Action action) {
        return counts.getOrDefault(action, 0L);
    }

    long overwritten() {
        return count(Action.OVERWRITE) + count(Action.OVERWRITE_LEASED);
    }

    @Nullable
    Failure failure() {
        return failure;
    }
}
