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
        if (result instanceof QueryResult.One one) {
            return of(one.keyValue());
        }
        if (result instanceof QueryResult.Since since) {
            return of(new QueryResult.Page(0, since.written().items(), since.deleted(), null));
        }
        if (result instanceof QueryResult.Page page) {
            return page.items().stream().mapToLong(ResultSizes::of).sum()
                    + page.folders().stream().mapToLong(Key::length).sum();
        }
        if (result instanceof QueryResult.At past) {
            return of(past.result());
        }
        if (result instanceof QueryResult.Versions versions) {
            return versions.items().stream()
                    .mapToLong(change -> OBJECT_BYTES + change.key().length() + of(change.current()))
                    .sum();
        }
        if (result instanceof QueryResult.Locks locks) {
            return locks.holders().stream().mapToLong(ResultSizes::of).sum();
        }
        if (result instanceof QueryResult.Lease lease) {
            return lease.attached().stream()
                    .mapToLong(key -> OBJECT_BYTES + key.length())
                    .sum();
        }
        if (result instanceof QueryResult.Leases leases) {
            return leases.items().size() * (OBJECT_BYTES + LeaseCommand.LOCK_BYTES_MAX);
        }
        if (result instanceof QueryResult.AccessSnapshot now) {
            return now.access().estimatedBytes();
        }
        return result instanceof QueryResult.Lock lock && lock.holder() != null ? of(lock.holder()) : 0;
    }

    public static long of(Outcome outcome) {
        if (outcome instanceof Outcome.Written written) {
            return of(written.previous());
        }
        if (outcome instanceof Outcome.Deleted deleted) {
            return of(deleted.previous());
        }
        return outcome instanceof Outcome.Transacted transacted ? of(transacted.results()) : 0;
    }

    private static long of(List<TxnResult> results) {
        long bytes = 0;
        for (TxnResult result : results) {
            if (result instanceof TxnResult.Found found) {
                bytes += of(found.keyValue());
            } else if (result instanceof TxnResult.Updated updated) {
                bytes += of(updated.previous());
            } else if (result instanceof TxnResult.Range range) {
                bytes += range.items().stream().mapToLong(ResultSizes::of).sum();
            } else if (result instanceof TxnResult.Nested nested) {
                bytes += of(nested.results());
            }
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
