package io.balsa.kv;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What became of a {@link Command}. The same on every server. */
public sealed interface Outcome {
    /** The store's revision after the command. */
    long revision();

    /** A {@link Command.Put} took place; {@code version} is 1 when it created the key. */
    record Written(
            long revision,
            long version,
            long createRevision,
            @Nullable KeyValue previous) implements Outcome {
        /** The key's modRevision is the revision of the write. */
        public long modRevision() {
            return revision;
        }

        public boolean created() {
            return version == 1;
        }
    }

    /** A delete took place and removed {@code deleted} keys; with 0 the revision did not move. */
    record Deleted(long revision, long deleted, @Nullable KeyValue previous) implements Outcome {}

    /**
     * A {@link Command.Txn} took place; where it changed nothing, the revision did not move.
     *
     * @param succeeded whether its conditions held
     * @param results one for each operation of the branch that was taken
     */
    record Transacted(long revision, boolean succeeded, List<TxnResult> results) implements Outcome {}

    /** Nothing changed: the value of {@code key} is no number, or {@code overflows} with what was to be added. */
    record NotANumber(long revision, Key key, boolean overflows) implements Outcome {}

    /** Nothing changed: what a transaction has read has more than {@code bytesMax}. */
    record AnswerTooLarge(long revision, int bytesMax) implements Outcome {}

    /** A lease was made or kept alive; of a lock that is held now it is the fence. */
    record Granted(long revision, long lease, long ttlMillis) implements Outcome {}

    /** A place in a lock's queue was taken: it is held when all in front of it have gone. */
    record Waiting(long revision, long lease, long ttlMillis) implements Outcome {}

    /** So many leases have ended, and so many keys with them. */
    record Ended(long revision, long leases, long keys) implements Outcome {}

    /** Nothing changed: there is no such lease, or its time is over. */
    record LeaseNotFound(long revision, long lease) implements Outcome {}

    /** Nothing changed: there are {@code max} leases, or as many keys in one of them. */
    record LeasesFull(long revision, int max, boolean ofKeys) implements Outcome {}

    /** Nothing changed: somebody holds the lock, with this fence and value. */
    record LockHeld(long revision, long fence, ByteBuffer value) implements Outcome {}

    /** Nothing changed: the lock is held with another fence, {@code holder}; 0: by nobody. */
    record FenceLost(long revision, long holder) implements Outcome {}

    /** Nothing changed: the key is at {@code modRevision} (0: it does not exist). */
    record PreconditionFailed(long revision, long modRevision) implements Outcome {}

    /** Nothing changed: the ranges hold more keys than one command may delete or examine. */
    record RangeTooLarge(long revision, int keysMax) implements Outcome {}

    /** Nothing changed: this idempotency key was used for another command. */
    record IdempotencyKeyReused(long revision) implements Outcome {}

    /**
     * Nothing changed: who has asked may not do that.
     *
     * @param known whether it is known who that is
     */
    record Denied(long revision, boolean known) implements Outcome {}

    /** What became of an {@link AccessCommand}. */
    record AccessChanged(long revision, Result result) implements Outcome {
        /** All but the first three have changed nothing. */
        public enum Result {
            CREATED,
            REPLACED,
            DELETED,
            /** It was so already. */
            NOTHING,
            NO_SUCH_USER,
            NO_SUCH_ROLE,
            /** Of a role that some user has. */
            IN_USE,
            /** Of the role and the user without which nobody could change anything any more. */
            OPERATOR_STAYS,
            FULL,
            /** Of a token that was deleted and cannot be added again. */
            REVOKED
        }
    }

    /**
     * A {@link HistoryCommand} was applied. Compacting has no effect if {@code status} is not enabled.
     *
     * @param status the status after the command
     */
    record HistoryChanged(long revision, HistoryStatus status) implements Outcome {}

    /** Nothing changed: the command named a revision that the store has not reached. */
    record FutureRevision(long revision) implements Outcome {}

    /** Nothing changed: a transaction read at a revision before {@code oldest}. */
    record Compacted(long revision, long oldest) implements Outcome {}

    /** Nothing changed: a grant asked for the ID of an existing lease. */
    record LeaseExists(long revision, long lease) implements Outcome {}

    /** Nothing changed for clients: the cluster has another membership now. */
    record MembershipRecorded(long revision) implements Outcome {}

    /** Nothing changed: the command could not be read ({@code reason} says why). */
    record Invalid(long revision, String reason) implements Outcome {}
}
