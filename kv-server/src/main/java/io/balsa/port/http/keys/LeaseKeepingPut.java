package io.balsa.port.http.keys;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.KeyValue;
import io.balsa.kv.Outcome;
import io.balsa.kv.Precondition;
import io.balsa.kv.RangeRead;
import io.balsa.kv.TxnCondition;
import io.balsa.kv.TxnOperation;
import io.balsa.kv.TxnResult;
import io.balsa.port.http.server.Parameter;
import io.balsa.port.http.server.Parameters;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.server.Refused;
import io.balsa.port.http.support.LeaseParameters;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Translates a put with {@code ?keepLease} to a transaction, and its outcome back. Only {@link TxnOperation.Update} can
 * keep a lease. Its result has no metadata, so both branches end with a read of the key, which needs the read permission.
 */
final class LeaseKeepingPut {
    static final Parameter KEEP_LEASE = new Parameter("keepLease");

    private LeaseKeepingPut() {}

    /** Returns the transaction for a put. Throws {@link Refused} if the request contradicts {@code keepLease}. */
    static Command.Txn command(Command.Put put, Parameters parameters) {
        if (parameters.has(LeaseParameters.TTL) || parameters.has(LeaseParameters.LEASE)) {
            throw new Refused(Problem.badRequest("'keepLease' cannot be combined with 'ttl' or 'lease'"));
        }
        if (put.precondition() instanceof Precondition.Absent) {
            throw new Refused(Problem.badRequest(
                    "'keepLease' requires an existing key, so it cannot be combined with If-None-Match"));
        }
        Key key = put.key();
        // The update itself rejects a missing key.
        List<TxnCondition> conditions = put.precondition() instanceof Precondition.ModRevision revision
                ? List.of(new TxnCondition.FieldIs(key, TxnCondition.Field.MOD_REVISION, revision.expected()))
                : List.of();
        TxnOperation update = new TxnOperation.Update(key, put.value(), null, put.returnPrevious());
        TxnOperation read = new TxnOperation.GetRange(new RangeRead(KeyRange.of(key), 0, RangeRead.Content.KEYS));
        return new Command.Txn(conditions, List.of(update, read), List.of(read));
    }

    /** Returns the outcome that a plain put would have had. */
    static Outcome outcome(Outcome.Transacted done) {
        KeyValue key = metadata(done);
        if (key == null || !done.succeeded()) {
            return new Outcome.PreconditionFailed(done.revision(), key == null ? 0 : key.modRevision());
        }
        KeyValue previous = ((TxnResult.Updated) done.results().getFirst()).previous();
        return new Outcome.Written(key.modRevision(), key.version(), key.createRevision(), previous);
    }

    /** Returns the ID of the key's lease, or 0 if it has none. */
    static long lease(Outcome.Transacted done) {
        KeyValue key = metadata(done);
        return key == null ? 0 : key.lease();
    }

    private static @Nullable KeyValue metadata(Outcome.Transacted done) {
        List<KeyValue> found = ((TxnResult.Range) done.results().getLast()).items();
        return found.isEmpty() ? null : found.getFirst();
    }
}
