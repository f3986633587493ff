package io.balsa.kv;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of applying a {@link Command}. It is the same on every server. */
public sealed interface Outcome {
    /** Returns the store's revision after the command. */
    long revision();

    /** A {@link Command.Put} was applied; {@code version} is 1 if it created the key. */
    record Written(
            long revision,
            long version,
            long createRevision,
            @Nullable KeyValue previous) implements Outcome {
        /** Returns the key's modification revision, which is the revision of this write. */
        public long modRevision() {
            return revision;
        }

        public boolean created() {
            return version == 1;
        }
    }

    /** A delete removed {@code deleted} keys. If that is 0, the revision is unchanged. */
    record Deleted(long revision, long deleted, @Nullable KeyValue previous) implements Outcome {}

    /**
     * A {@link Command.Txn} was applied. If it changed no key, the revision is unchanged.
     *
     * @param succeeded whether its conditions held
     * @param results one for each operation of the branch that was taken
     */
    record Transacted(long revision, boolean succeeded, List<TxnResult> results) implements Outcome {}

    /** Nothing changed: the value of {@code key} is not an integer, or the increment {@code overflows}. */
    record NotANumber(long revision, Key key, boolean overflows) implements Outcome {}

    /** Nothing changed: a transaction read or would return more than {@code bytesMax} bytes. */
    record AnswerTooLarge(long revision, int bytesMax) implements Outcome {}

    /** A lease was created or renewed, or a lock was acquired. For a lock, {@code lease} is the fencing token. */
    record Granted(long revision, long lease, long ttlMillis) implements Outcome {}

    /**
     * Several leases were to be renewed.
     *
     * @param ttlMillis the TTL of each, in the command's order. It is 0 if the renewal is not confirmed; a renewal of that
     *     lease alone tells why
     */
    record Renewed(long revision, List<Long> ttlMillis) implements Outcome {}

    /** A new lease joined a lock's queue. It acquires the lock when all leases before it have left. */
    record Waiting(long revision, long lease, long ttlMillis) implements Outcome {}

    /** Leases were revoked or expired; {@code leases} counts them and {@code keys} counts their deleted keys. */
    record Ended(long revision, long leases, long keys) implements Outcome {}

    /** Nothing changed: the lease does not exist or has expired. */
    record LeaseNotFound(long revision, long lease) implements Outcome {}

    /**
     * Nothing changed: the limit {@code max} was reached. It limits the keys per lease if {@code isKeyLimit}, and
     * otherwise the number of leases.
     */
    record LeasesFull(long revision, int max, boolean isKeyLimit) implements Outcome {
        public String describeKeyLimit() {
            return "a lease can have at most " + max + " keys, and those longer than " + Key.SHORT_BYTES_MAX
                    + " bytes can total " + (LeaseCommand.LONG_KEY_BYTES_MAX >> 20) + " MiB";
        }
    }

    /** Nothing changed: the lease cannot be renewed, because its holder was asked to step down. */
    record SteppingDown(long revision, long lease) implements Outcome {}

    /** Nothing changed: the holder with this fencing token was not asked to step down, because it has no successor. */
    record NoWaiter(long revision, long fence) implements Outcome {}

    /** Nothing changed: the lock is already held, with this fencing token and holder value. */
    record LockHeld(long revision, long fence, ByteBuffer value) implements Outcome {}

    /** Nothing changed: the fencing token is stale. {@code holder} is the current token, or 0 if the lock is free. */
    record FenceLost(long revision, long holder) implements Outcome {}

    /** Nothing changed: the precondition failed. {@code modRevision} is that of the key, or 0 if it is missing. */
    record PreconditionFailed(long revision, long modRevision) implements Outcome {}

    /** Nothing changed: the ranges hold more keys than one command may delete or examine. */
    record RangeTooLarge(long revision, int keysMax) implements Outcome {}

    /** Nothing changed: this idempotency key was used for another command. */
    record IdempotencyKeyReused(long revision) implements Outcome {}

    /** Nothing changed, but an earlier attempt with this {@link WriteId} or idempotency key may have been applied. */
    record Forgotten(long revision) implements Outcome {}

    /**
     * Nothing changed: the caller lacks a required permission.
     *
     * @param authenticated whether the caller was authenticated
     */
    record Denied(long revision, boolean authenticated) implements Outcome {}

    record AccessChanged(long revision, Result result) implements Outcome {
        /** What the command did. Only {@link #CREATED}, {@link #REPLACED} and {@link #DELETED} change the state. */
        public enum Result {
            CREATED,
            REPLACED,
            DELETED,
            /** The requested state was already in effect. */
            NOTHING,
            NO_SUCH_USER,
            NO_SUCH_ROLE,
            /** The role cannot be deleted because a user has it. */
            IN_USE,
            /** The command would remove or weaken the built-in operator user or role. */
            OPERATOR_STAYS,
            FULL,
            /** The token was deleted earlier and cannot be added again. */
            REVOKED
        }
    }

    /**
     * A {@link HistoryCommand} was applied; {@code status} is the status after it. A compaction has no effect while
     * history is off.
     */
    record HistoryChanged(long revision, HistoryStatus status) implements Outcome {}

    /** Nothing changed: the command named a revision that the store has not reached. */
    record FutureRevision(long revision) implements Outcome {}

    /** Nothing changed: a transaction tried to read a compacted revision. {@code oldest} is the oldest readable one. */
    record Compacted(long revision, long oldest) implements Outcome {}

    /** Nothing changed: a grant asked for the ID of an existing lease. */
    record LeaseExists(long revision, long lease) implements Outcome {}

    /** A membership entry was applied. No key has changed. */
    record MembershipRecorded(long revision) implements Outcome {}

    /** Nothing changed: the command could not be decoded, for the given {@code reason}. */
    record Invalid(long revision, String reason) implements Outcome {}
}
