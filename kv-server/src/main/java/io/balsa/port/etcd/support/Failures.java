package io.balsa.port.etcd.support;

import io.balsa.kv.Command;
import io.balsa.kv.Outcome;
import io.balsa.kv.QueryResult;
import io.balsa.port.etcd.rpc.Errors;
import io.balsa.port.etcd.rpc.RpcError;
import io.balsa.port.etcd.rpc.RpcException;
import io.balsa.port.etcd.rpc.StatusCode;

/** Turns the state machine's refusals into etcd's errors. Limits that etcd does not have get messages of their own. */
public final class Failures {
    private Failures() {}

    /** Returns the outcome if it has the expected type, and otherwise throws the {@link RpcException} for it. */
    public static <T extends Outcome> T expect(Class<T> type, Outcome outcome) {
        if (type.isInstance(outcome)) {
            return type.cast(outcome);
        }
        throw new RpcException(error(outcome));
    }

    private static RpcError error(Outcome outcome) {
        return switch (outcome) {
            case Outcome.LeaseNotFound _ -> Errors.LEASE_NOT_FOUND;
            case Outcome.LeaseExists _ -> Errors.LEASE_EXISTS;
            case Outcome.PreconditionFailed _ -> Errors.KEY_NOT_FOUND;
            case Outcome.FutureRevision _ -> Errors.FUTURE_REVISION;
            case Outcome.Compacted _ -> Errors.COMPACTED;
            case Outcome.RangeTooLarge range ->
                limit(
                        range.keysMax() > Command.Txn.RANGE_KEYS_MAX
                                ? "this delete can contain at most " + range.keysMax() + " keys; use smaller ranges"
                                : "the ranges of a transaction, or of a delete with prev_kv, can contain at most "
                                        + range.keysMax()
                                        + " keys (fewer if they are long), and a read at a past revision counts each later version of"
                                        + " a key as one more");
            case Outcome.AnswerTooLarge answer ->
                limit("the transaction reads or returns more than " + answer.bytesMax() + " bytes");
            case Outcome.LeasesFull full ->
                limit((full.isKeyLimit() ? full.describeKeyLimit() : "there can be at most " + full.max() + " leases"));
            case Outcome.Written _,
                    Outcome.Deleted _,
                    Outcome.Transacted _,
                    Outcome.NotANumber _,
                    Outcome.Granted _,
                    Outcome.Renewed _,
                    Outcome.Waiting _,
                    Outcome.Ended _,
                    Outcome.SteppingDown _,
                    Outcome.NoWaiter _,
                    Outcome.LockHeld _,
                    Outcome.FenceLost _,
                    Outcome.IdempotencyKeyReused _,
                    Outcome.Forgotten _,
                    Outcome.Denied _,
                    Outcome.AccessChanged _,
                    Outcome.HistoryChanged _,
                    Outcome.MembershipRecorded _,
                    Outcome.Invalid _ ->
                StatusCode.INTERNAL.error(
                        "balsa: unexpected outcome " + outcome.getClass().getSimpleName());
        };
    }

    private static RpcError limit(String text) {
        return StatusCode.RESOURCE_EXHAUSTED.error("balsa: " + text + "; nothing was changed");
    }

    /** Returns the error for a read at a revision that history cannot serve. */
    public static RpcError error(QueryResult.NoHistory missing) {
        return switch (missing.reason()) {
            case DISABLED -> Errors.NOT_CAPABLE;
            case COMPACTED -> Errors.COMPACTED;
            case FUTURE -> Errors.FUTURE_REVISION;
        };
    }
}
