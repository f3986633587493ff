package io.balsa.linearizability;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the invocations and completions of client operations in order. Callers must record an invocation before they
 * send the request, and a completion after they receive the response. Thread-safe.
 *
 * <p>A call that is retried with the same idempotency key counts as one call, with one invocation and one completion.
 * Reads must be linearizable, and the store must be empty when the history begins.
 */
public final class History {
    private static final ByteBuffer NO_VALUE = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final LongSupplier millis;
    private final boolean reportsStoreRevision;
    private final List<Call> calls = new ArrayList<>();
    private long position;

    /**
     * Creates an empty history.
     *
     * @param millis a clock whose times are used only to display operations
     */
    public History(LongSupplier millis) {
        this(millis, true);
    }

    private History(LongSupplier millis, boolean reportsStoreRevision) {
        this.millis = millis;
        this.reportsStoreRevision = reportsStoreRevision;
    }

    /**
     * Creates a history in which reads and failed preconditions do not report the store's revision. They are recorded
     * with the revision of the key's last change instead, or 0 if the key never existed. Deletes and listings are not
     * supported, because the response for a deleted key would carry no revision.
     */
    public static History withKeyRevisionsOnly(LongSupplier millis) {
        return new History(millis, false);
    }

    /** Records the invocation of a put or delete, optionally wrapped in a {@link Command.Idempotent}, and returns its ID. */
    public synchronized int invoke(int client, Command command) {
        Command inner = command instanceof Command.Idempotent once ? once.command() : command;
        if (!(inner instanceof Command.Put) && !(inner instanceof Command.Delete)) {
            throw new IllegalArgumentException("a history supports only single-key puts and deletes, not " + inner);
        }
        if (!reportsStoreRevision && inner instanceof Command.Delete) {
            throw new IllegalArgumentException("a per-key history does not support deletes");
        }
        calls.add(new Call(client, inner, null, ++position, millis.getAsLong(), reportsStoreRevision));
        return calls.size() - 1;
    }

    /** Records the invocation of a get, or of a forward listing with values and no delimiter, and returns its ID. */
    public synchronized int invoke(int client, Query query) {
        boolean page = query instanceof Query.Page p && !p.reverse() && !p.keysOnly() && p.delimiter() == null;
        if (!page && !(query instanceof Query.Get)) {
            throw new IllegalArgumentException("a history supports only gets and plain listings, not " + query);
        }
        if (!reportsStoreRevision && page) {
            throw new IllegalArgumentException("a per-key history does not support listings");
        }
        calls.add(new Call(client, null, query, ++position, millis.getAsLong(), reportsStoreRevision));
        return calls.size() - 1;
    }

    /** Records the response to a write. */
    public synchronized void ok(int id, Outcome outcome) {
        Call call = complete(id, Operation.Completion.OK);
        if (call.command == null) {
            throw new IllegalArgumentException("#" + id + " is a read");
        }
        call.outcome = outcome;
    }

    /** Records the response to a read. */
    public synchronized void ok(int id, QueryResult result) {
        Call call = complete(id, Operation.Completion.OK);
        boolean fits = call.query instanceof Query.Get
                ? result instanceof QueryResult.One
                : call.query instanceof Query.Page && result instanceof QueryResult.Page;
        if (!fits) {
            throw new IllegalArgumentException(result + " is not a valid response to #" + id);
        }
        call.result = result;
    }

    /** Records that the call definitely had no effect and never will. */
    public synchronized void fail(int id) {
        complete(id, Operation.Completion.FAIL);
    }

    /** Records that the call's outcome is unknown. This is equivalent to never completing it. */
    public synchronized void info(int id) {
        complete(id, Operation.Completion.INFO);
    }

    /**
     * Returns all operations in invocation order. A listing page becomes one get for each of the history's keys that it
     * covers. These gets share the page's revision, so together they must form a snapshot.
     */
    public synchronized List<Operation> operations() {
        SortedSet<Key> keys = new TreeSet<>();
        for (Call call : calls) {
            call.addKeysTo(keys);
        }
        List<Operation> operations = new ArrayList<>();
        for (int id = 0; id < calls.size(); id++) {
            calls.get(id).addOperationsTo(operations, id, keys);
        }
        return operations;
    }

    private Call complete(int id, Operation.Completion completion) {
        Call call = calls.get(id);
        if (call.completedAt != Long.MAX_VALUE || call.unknown) {
            throw new IllegalStateException("#" + id + " completed twice");
        }
        position++;
        call.completion = completion;
        call.unknown = completion == Operation.Completion.INFO;
        call.completedAt = call.unknown ? Long.MAX_VALUE : position;
        return call;
    }

    /** One recorded call, guarded by the history's lock. */
    private static final class Call {
        private final int client;
        private final @Nullable Command command;
        private final @Nullable Query query;
        private final long invokedAt;
        private final long invokedMillis;
        private final boolean reportsStoreRevision;
        private Operation.Completion completion = Operation.Completion.INFO;
        private boolean unknown;
        private long completedAt = Long.MAX_VALUE;
        private @Nullable Outcome outcome;
        private @Nullable QueryResult result;

        Call(
                int client,
                @Nullable Command command,
                @Nullable Query query,
                long invokedAt,
                long invokedMillis,
                boolean reportsStoreRevision) {
            this.client = client;
            this.command = command;
            this.query = query;
            this.invokedAt = invokedAt;
            this.invokedMillis = invokedMillis;
            this.reportsStoreRevision = reportsStoreRevision;
        }

        void addKeysTo(SortedSet<Key> keys) {
            if (command instanceof Command.Put put) {
                keys.add(put.key());
            } else if (command instanceof Command.Delete delete) {
                keys.add(delete.key());
            } else if (query instanceof Query.Get get) {
                keys.add(get.key());
            } else if (result instanceof QueryResult.Page page) {
                page.items().forEach(item -> keys.add(item.key()));
            }
        }

        void addOperationsTo(List<Operation> operations, int id, SortedSet<Key> keys) {
            if (command instanceof Command.Put put) {
                operations.add(operation(id, Operation.Kind.PUT, put.key(), put.value(), put.precondition(), null));
            } else if (command instanceof Command.Delete delete) {
                operations.add(
                        operation(id, Operation.Kind.DELETE, delete.key(), NO_VALUE, delete.precondition(), null));
            } else if (query instanceof Query.Get get) {
                operations.add(get(id, get.key(), result instanceof QueryResult.One one ? one : null));
            } else if (query instanceof Query.Page request && result instanceof QueryResult.Page page) {
                Map<Key, KeyValue> found = new HashMap<>();
                page.items().forEach(item -> found.put(item.key(), item));
                for (Key key : keys) {
                    if (covers(request, page, key) || found.containsKey(key)) {
                        operations.add(get(id, key, new QueryResult.One(page.revision(), found.get(key))));
                    }
                }
            }
        }

        private Operation get(int id, Key key, QueryResult.@Nullable One read) {
            return operation(id, Operation.Kind.GET, key, NO_VALUE, Precondition.NONE, read);
        }

        private Operation operation(
                int id,
                Operation.Kind kind,
                Key key,
                ByteBuffer value,
                Precondition precondition,
                QueryResult.@Nullable One read) {
            return new Operation(
                    id,
                    client,
                    invokedAt,
                    completedAt,
                    kind,
                    key,
                    value,
                    precondition,
                    completion,
                    outcome,
                    read,
                    invokedMillis,
                    reportsStoreRevision);
        }

        private static boolean covers(Query.Page request, QueryResult.Page page, Key key) {
            byte[] bytes = key.toBytes();
            KeyRange range = request.range();
            byte[] end = range.end();
            byte[] after = request.after();
            byte[] last = page.last();
            return Arrays.compareUnsigned(bytes, range.start()) >= 0
                    && (end == null || Arrays.compareUnsigned(bytes, end) < 0)
                    && (after == null || Arrays.compareUnsigned(bytes, after) > 0)
                    && (last == null || Arrays.compareUnsigned(bytes, last) <= 0);
        }
    }
}
