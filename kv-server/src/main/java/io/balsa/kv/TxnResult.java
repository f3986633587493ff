package io.balsa.kv;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What one {@link TxnOperation} did. What it changed has the revision of the whole {@link Outcome.Transacted}. */
public sealed interface TxnResult {
    /** Of a put; {@code version} is 1 when it created the key. */
    record Written(long version, long createRevision) implements TxnResult {}

    /** Of a delete; {@code deleted} is 0 when there was no key. */
    record Deleted(long deleted) implements TxnResult {}

    /** Of a get; null when the key does not exist. */
    record Found(@Nullable KeyValue keyValue) implements TxnResult {}

    /** Of an increment: the new number, and as for a put. */
    record Incremented(long value, long version, long createRevision) implements TxnResult {}

    /** Of an update; {@code previous} is null unless it was requested and the key existed. */
    record Updated(@Nullable KeyValue previous) implements TxnResult {}

    /**
     * Of a range read or a range delete.
     *
     * @param count the number of keys in the range, regardless of filters and the limit
     * @param more whether the limit left keys out
     * @param items the keys that were read, or the deleted keys if they were requested
     */
    record Range(long count, boolean more, List<KeyValue> items) implements TxnResult {}

    /** Of a nested transaction: one result for each operation of the branch that was taken. */
    record Nested(boolean succeeded, List<TxnResult> results) implements TxnResult {}
}
