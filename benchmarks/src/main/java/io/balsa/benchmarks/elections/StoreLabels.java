package io.balsa.benchmarks.elections;

import io.balsa.kv.Outcome;
import io.balsa.kv.QueryResult;

/** Short labels for the store's responses in a diagram. */
final class StoreLabels {
    private StoreLabels() {}

    /** Returns whether a result notifies a waiting candidate that the leader is gone. */
    static boolean isNotification(Object result) {
        return result == StoreClient.FREE
                || (result instanceof QueryResult.QueueEntry queueEntry && queueEntry.holds());
    }

    static String of(Object result) {
        return switch (result) {
            case Outcome.Granted _, Outcome.Written _ -> "acquired";
            case Outcome.LockHeld _ -> "held";
            case Outcome.Waiting _ -> "wait";
            case Outcome.PreconditionFailed _ -> "too late";
            case QueryResult.QueueEntry queueEntry -> queueEntry.holds() ? "lock granted" : "still waiting";
            case null, default -> "done";
        };
    }
}
