package io.balsa.node;

import io.balsa.kv.Holder;
import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Outcome;
import io.balsa.kv.QueryResult;
import io.balsa.kv.TxnResult;
import io.balsa.kv.Waiter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Estimates the heap that a result occupies until it is encoded. Results of a small, fixed size count as 0. */
public final class ResultSizes {
    private static final long OBJECT_BYTES = 160;

    private ResultSizes() {}

    public static long of(QueryResult result) {
        return switch (result) {
            case QueryResult.One one -> of(one.keyValue());
            case QueryResult.Since since ->
                of(new QueryResult.Page(0, since.written().items(), since.deleted(), null));
            case QueryResult.Page page ->
                page.items().stream().mapToLong(ResultSizes::of).sum()
                        + page.folders().stream().mapToLong(Key::length).sum();
            case QueryResult.At past -> of(past.result());
            case QueryResult.Versions versions ->
                versions.items().stream()
                        .mapToLong(change -> OBJECT_BYTES + change.key().length() + of(change.current()))
                        .sum();
            case QueryResult.Locks locks ->
                locks.holders().stream().mapToLong(ResultSizes::of).sum();
            case QueryResult.Lease lease ->
                lease.attached().stream()
                        .mapToLong(key -> OBJECT_BYTES + key.length())
                        .sum();
            case QueryResult.Leases leases -> leases.items().size() * (OBJECT_BYTES + LeaseCommand.LOCK_BYTES_MAX);
            case QueryResult.AccessSnapshot now -> now.access().estimatedBytes();
            case QueryResult.Lock lock -> lock.holder() == null ? 0 : of(lock.holder());
            case QueryResult.Evicted _,
                    QueryResult.QueueEntry _,
                    QueryResult.Denied _,
                    QueryResult.Allowed _,
                    QueryResult.Count _,
                    QueryResult.Changes _,
                    QueryResult.History _,
                    QueryResult.Timed _,
                    QueryResult.TimeUnknown _,
                    QueryResult.NoHistory _,
                    QueryResult.EarlierAttempt _,
                    QueryResult.DiscardsHistory _ -> 0;
        };
    }

    public static long of(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Written written -> of(written.previous());
            case Outcome.Deleted deleted -> of(deleted.previous());
            case Outcome.Transacted transacted -> of(transacted.results());
            case Outcome.NotANumber _,
                    Outcome.AnswerTooLarge _,
                    Outcome.Granted _,
                    Outcome.Renewed _,
                    Outcome.Waiting _,
                    Outcome.Ended _,
                    Outcome.LeaseNotFound _,
                    Outcome.LeasesFull _,
                    Outcome.SteppingDown _,
                    Outcome.NoWaiter _,
                    Outcome.LockHeld _,
                    Outcome.FenceLost _,
                    Outcome.PreconditionFailed _,
                    Outcome.RangeTooLarge _,
                    Outcome.IdempotencyKeyReused _,
                    Outcome.Forgotten _,
                    Outcome.Denied _,
                    Outcome.AccessChanged _,
                    Outcome.HistoryChanged _,
                    Outcome.FutureRevision _,
                    Outcome.Compacted _,
                    Outcome.LeaseExists _,
                    Outcome.MembershipRecorded _,
                    Outcome.Invalid _ -> 0;
        };
    }

    private static long of(List<TxnResult> results) {
        long bytes = 0;
        for (TxnResult result : results) {
            bytes += switch (result) {
                case TxnResult.Found found -> of(found.keyValue());
                case TxnResult.Updated updated -> of(updated.previous());
                case TxnResult.Range range ->
                    range.items().stream().mapToLong(ResultSizes::of).sum();
                case TxnResult.Nested nested -> of(nested.results());
                case TxnResult.Written _, TxnResult.Deleted _, TxnResult.Incremented _ -> 0;
            };
        }
        return bytes;
    }

    private static long of(@Nullable KeyValue item) {
        return item == null
                ? 0
                : OBJECT_BYTES + item.key().length() + item.value().remaining();
    }

    private static long of(Holder holder) {
        long each = OBJECT_BYTES + holder.name().length();
        long bytes = each + holder.value().remaining();
        for (Waiter waiter : holder.queue()) {
            bytes += each + waiter.value().remaining();
        }
        return bytes;
    }
}
