package io.balsa.kv.machine;

import io.balsa.kv.Command;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.IdempotencyLookup;
import io.balsa.kv.Outcome;
import io.balsa.kv.TxnResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.kv.codec.OutcomeCodec;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the outcome for each idempotency key, so that a retried command is applied only once. Owned by the state
 * machine's thread.
 *
 * <p>The table is limited in records and in bytes, because an outcome may include a large previous value. Records are
 * evicted in the order in which they were applied, never by time, so all servers evict the same records at the same log
 * index. One large outcome may evict many small ones, but the amortized cost per command is constant.
 */
final class IdempotencyTable {
    private static final int HASH_BYTES = 16;
    private static final int HASH_AT = 8;
    private static final int OUTCOME_AT = HASH_AT + HASH_BYTES;

    private final Records records;
    private final Revision revision;
    private final VersionRules rules;
    private final int recordsMax;
    private final long bytesMax;
    private final MessageDigest digest;

    private long oldestSequence;
    private long nextSequence;
    private long bytes;

    IdempotencyTable(Records records, Revision revision, VersionRules rules, int recordsMax, long bytesMax) {
        this.records = records;
        this.revision = revision;
        this.rules = rules;
        this.recordsMax = recordsMax;
        this.bytesMax = bytesMax;
        try {
            this.digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new AssertionError("every Java platform has SHA-256", impossible);
        }
    }

    /** Reads the counters from the state. They are 0 in an empty state. */
    void reload() {
        byte[] counters = records.get(Tables.IDEMPOTENCY_COUNTERS);
        oldestSequence = counters == null ? 0 : Tables.number(counters, 0);
        nextSequence = counters == null ? 0 : Tables.number(counters, 8);
        bytes = counters == null ? 0 : Tables.number(counters, 16);
    }

    /**
     * Applies the wrapped command and stores its outcome. For a retry, returns the stored outcome instead.
     *
     * @param bytes the complete encoded command
     * @param user the caller; null if anonymous
     * @param application applies the wrapped command
     */
    Outcome applyOnce(
            Command.Idempotent idempotent, ByteBuffer bytes, @Nullable String user, Supplier<Outcome> application) {
        Outcome earlier = earlierOutcome(idempotent, bytes, user);
        if (earlier != null) {
            return earlier;
        }
        Outcome outcome = application.get();
        if (outcome instanceof Outcome.SteppingDown || outcome instanceof Outcome.NoWaiter) {
            return outcome; // Command version 10 does not store these.
        }
        store(Tables.idempotencyId(scope(user), idempotent.id()), hash(CommandCodec.withoutCaller(bytes)), outcome);
        return outcome;
    }

    /** See {@link KvStateMachine#lookupEarlierAttempt}. */
    IdempotencyLookup lookup(Command.Idempotent idempotent, ByteBuffer bytes, @Nullable String user, long since) {
        Outcome earlier = earlierOutcome(idempotent, bytes, user);
        if (earlier == null) {
            return mayHaveEvicted(since) ? new IdempotencyLookup(null, true) : IdempotencyLookup.NONE;
        }
        return new IdempotencyLookup(earlier, false);
    }

    private @Nullable String scope(@Nullable String user) {
        return rules.corrected() ? user : null;
    }

    /** Returns the stored outcome for a retry, a rejection if another command used the ID, or null if the ID is new. */
    private @Nullable Outcome earlierOutcome(Command.Idempotent idempotent, ByteBuffer bytes, @Nullable String user) {
        Attempt own = firstAttempt(scope(user), idempotent.id());
        if (own != null) {
            return isRetry(own, idempotent, bytes) ? own.outcome() : new Outcome.IdempotencyKeyReused(revision.last());
        }
        // The first attempt may be stored without a user: before command version 5, or before the client had a token.
        Attempt shared = scope(user) == null ? null : firstAttempt(null, idempotent.id());
        return shared != null && isRetry(shared, idempotent, bytes) ? shared.outcome() : null;
    }

    private boolean isRetry(Attempt first, Command.Idempotent idempotent, ByteBuffer bytes) {
        return first.hasHash(hash(CommandCodec.withoutCaller(bytes)))
                || (rules.corrected() && first.hasHash(hash(CommandCodec.otherForm(bytes, idempotent))));
    }

    /**
     * Returns a hash that distinguishes commands with the same ID. It is a truncated SHA-256, so that a client cannot
     * craft collisions.
     */
    private byte[] hash(ByteBuffer command) {
        digest.update(command.duplicate());
        return Arrays.copyOf(digest.digest(), HASH_BYTES);
    }

    /** Returns the first attempt with this ID, or null if there was none or it was evicted. */
    private @Nullable Attempt firstAttempt(@Nullable String user, IdempotencyKey id) {
        byte[] record = records.get(Tables.idempotencyRecord(Tables.idempotencyId(user, id)));
        return record == null ? null : new Attempt(record);
    }

    /**
     * Returns whether this table may have evicted a command that changed the store after revision {@code since}.
     * Records are evicted oldest first, so that is possible only if the oldest remaining record has a revision after
     * {@code since}.
     *
     * <p>Evicted commands that changed nothing do not count, because applying them again is safe. If they counted, a
     * flood of them would make every new command look like the retry of an evicted one.
     */
    private boolean mayHaveEvicted(long since) {
        if (oldestSequence == 0) {
            return false;
        }
        byte[] order = records.get(Tables.idempotencyOrderRecord(oldestSequence));
        byte[] oldest = order == null
                ? null
                : records.get(Tables.idempotencyRecord(Arrays.copyOfRange(order, 4, order.length)));
        if (oldest == null) {
            throw new AssertionError("no idempotency record has the sequence " + oldestSequence);
        }
        return since < new Attempt(oldest).outcome().revision();
    }

    /** Stores the outcome of a first attempt, and evicts the oldest records that exceed the limits. */
    private void store(byte[] idBytes, byte[] hash, Outcome outcome) {
        byte[] recordKey = Tables.idempotencyRecord(idBytes);
        ByteBuffer record = ByteBuffer.allocate(OUTCOME_AT + OutcomeCodec.bytes(outcome));
        record.putLong(nextSequence).put(hash);
        OutcomeCodec.encode(outcome, record);
        byte[] orderKey = Tables.idempotencyOrderRecord(nextSequence);
        ByteBuffer order = ByteBuffer.allocate(4 + idBytes.length);
        int recordBytes = recordKey.length + record.capacity() + orderKey.length + order.capacity();
        order.putInt(recordBytes).put(idBytes);
        records.put(recordKey, record.array());
        records.put(orderKey, order.array());
        nextSequence++;
        bytes += recordBytes;
        evict();
        records.put(Tables.IDEMPOTENCY_COUNTERS, Tables.numbers(oldestSequence, nextSequence, bytes));
    }

    private void evict() {
        // The newest record is kept whatever its size, because its client may be about to retry.
        while (nextSequence - oldestSequence > recordsMax || (bytes > bytesMax && nextSequence - oldestSequence > 1)) {
            byte[] orderKey = Tables.idempotencyOrderRecord(oldestSequence);
            byte[] order = records.get(orderKey);
            if (order == null) {
                throw new AssertionError("no idempotency record has the sequence " + oldestSequence);
            }
            records.remove(Tables.idempotencyRecord(Arrays.copyOfRange(order, 4, order.length)));
            records.remove(orderKey, order);
            bytes -= ByteBuffer.wrap(order).getInt();
            oldestSequence++;
        }
    }

    /** Returns a record for a backup. If its outcome contains a value, a retry gets {@link Outcome.Forgotten} instead. */
    static byte[] withoutValues(byte[] record) {
        Outcome outcome = new Attempt(record).outcome();
        boolean hasValues = switch (outcome) {
            case Outcome.Written written -> written.previous() != null;
            case Outcome.Deleted deleted -> deleted.previous() != null;
            case Outcome.Transacted transacted -> hasValues(transacted.results());
            case Outcome.LockHeld held -> held.value().hasRemaining();
            default -> false;
        };
        if (!hasValues) {
            return record;
        }
        byte[] forgotten = OutcomeCodec.toBytes(new Outcome.Forgotten(outcome.revision()));
        return ByteBuffer.allocate(OUTCOME_AT + forgotten.length)
                .put(record, 0, OUTCOME_AT)
                .put(forgotten)
                .array();
    }

    private static boolean hasValues(List<TxnResult> results) {
        return results.stream().anyMatch(result -> switch (result) {
            case TxnResult.Found found -> found.keyValue() != null;
            case TxnResult.Updated updated -> updated.previous() != null;
            case TxnResult.Range range -> !range.items().isEmpty();
            case TxnResult.Nested nested -> hasValues(nested.results());
            case TxnResult.Written _, TxnResult.Deleted _, TxnResult.Incremented _ -> false;
        });
    }

    /** The first use of an idempotency key, as it is stored. */
    private static final class Attempt {
        private final byte[] record;

        private Attempt(byte[] record) {
            this.record = record;
        }

        boolean hasHash(byte[] hash) {
            return Arrays.equals(record, HASH_AT, OUTCOME_AT, hash, 0, hash.length);
        }

        Outcome outcome() {
            return OutcomeCodec.decode(ByteBuffer.wrap(record, OUTCOME_AT, record.length - OUTCOME_AT));
        }
    }
}
