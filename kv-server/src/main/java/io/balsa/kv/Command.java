package io.balsa.kv;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A request to change the replicated state. {@code CommandCodec} encodes it for the Raft log. */
public sealed interface Command
        permits Command.Put,
                Command.Delete,
                Command.DeleteRange,
                Command.Idempotent,
                Command.Sequenced,
                Command.Txn,
                Command.Append,
                Command.Fenced,
                Command.WithLease,
                Command.Authenticated,
                LeaseCommand,
                AccessCommand,
                HistoryCommand {
    /** Returns whether the command may enlarge the state, in which case it is rejected while disk space is low. */
    boolean mayGrowState();

    /** Returns whether a client can delete keys with this command, in which case history is frozen first on a full disk. */
    boolean mayDeleteKeys();

    /**
     * Returns whether the leader proposes this kind of command itself, so that it needs no authenticated caller. The result for a
     * released command must not change, because it decides how the log replays.
     */
    default boolean isProposedByLeader() {
        return false;
    }

    /** Returns whether applying the command may cost far more than a put does. Later writes may overtake such a command. */
    default boolean isBulk() {
        Command command = unwrapped();
        return command instanceof DeleteRange
                || command instanceof AccessCommand
                || (command instanceof Txn txn && !txn.isSmall());
    }

    /** Returns whether this command, without any wrapper, renews leases. Renewals overtake other writes. */
    default boolean isRenewal() {
        return this instanceof LeaseCommand.KeepAlive || this instanceof LeaseCommand.KeepAliveAll;
    }

    /** Returns the oldest command version that supports every part of this command; see {@code CommandCodec}. */
    default int version() {
        return CommandVersions.INITIAL;
    }

    /** Returns the innermost command, without the wrappers for caller, idempotency key, write ID, fencing token and lease. */
    default Command unwrapped() {
        return switch (this) {
            case Authenticated authenticated -> authenticated.command().unwrapped();
            case Idempotent idempotent -> idempotent.command().unwrapped();
            case Sequenced sequenced -> sequenced.command().unwrapped();
            case Fenced fenced -> fenced.command().unwrapped();
            case WithLease withLease -> withLease.command();
            case Put _, Delete _, DeleteRange _, Txn _, Append _, LeaseCommand _, AccessCommand _, HistoryCommand _ ->
                this;
        };
    }

    /** Sets a key's value. {@code value} is read-only, position 0 to limit. */
    record Put(Key key, ByteBuffer value, Precondition precondition, boolean returnPrevious) implements Command {
        @Override
        public int version() {
            return key.commandVersion();
        }

        @Override
        public boolean mayGrowState() {
            return true;
        }

        @Override
        public boolean mayDeleteKeys() {
            return false;
        }
    }

    /** Removes a key. A missing key is not an error, unless the precondition requires it to exist. */
    record Delete(Key key, Precondition precondition, boolean returnPrevious) implements Command {
        @Override
        public int version() {
            return key.commandVersion();
        }

        @Override
        public boolean mayGrowState() {
            return false;
        }

        @Override
        public boolean mayDeleteKeys() {
            return true;
        }
    }

    /**
     * Removes all keys of the range at one revision, or none if there are more than {@code keysMax}.
     *
     * <p>A {@code keysMax} above {@link #KEYS_MAX} makes it a large delete. Any delete is also rejected if the total key
     * length exceeds {@link #LARGE_KEY_BYTES_MAX}. The limits bound memory use, because all removals are written to
     * disk together.
     *
     * @param keysMax 1 to {@link #LARGE_KEYS_MAX}; otherwise IllegalArgumentException
     */
    record DeleteRange(KeyRange range, int keysMax) implements Command {
        public static final int KEYS_MAX = 10_000;
        public static final int LARGE_KEYS_MAX = 120_000;

        /** The maximum total length of the keys in a range delete, or in all ranges of a transaction. */
        public static final int LARGE_KEY_BYTES_MAX = 10 << 20;

        public DeleteRange {
            if (keysMax < 1 || keysMax > LARGE_KEYS_MAX) {
                throw new IllegalArgumentException(
                        "the delete limit must be 1 to " + LARGE_KEYS_MAX + " keys, got " + keysMax);
            }
        }

        public boolean isLarge() {
            return keysMax > KEYS_MAX;
        }

        @Override
        public int version() {
            return isLarge() ? CommandVersions.LARGE_DELETES : range.commandVersion();
        }

        @Override
        public boolean mayGrowState() {
            return false;
        }

        @Override
        public boolean mayDeleteKeys() {
            return true;
        }
    }

    /**
     * Applies {@code command} at most once. A retry with the same ID returns the first attempt's outcome, and a
     * different command with the same ID is rejected.
     *
     * @param command a key, lease or lock command; otherwise IllegalArgumentException
     */
    record Idempotent(IdempotencyKey id, Command command) implements Command {
        public Idempotent {
            if (command instanceof Idempotent || command instanceof Sequenced) {
                throw new IllegalArgumentException("a command can have only one Idempotency-Key");
            }
            if (command instanceof Authenticated
                    || command instanceof AccessCommand
                    || command instanceof HistoryCommand) {
                throw new IllegalArgumentException(
                        "Idempotency-Key is supported only for key, lease and lock operations");
            }
        }

        @Override
        public boolean mayGrowState() {
            return command.mayGrowState();
        }

        @Override
        public int version() {
            return command.version();
        }

        @Override
        public boolean mayDeleteKeys() {
            return command.mayDeleteKeys();
        }
    }

    /**
     * Applies {@code command} at most once. A retry returns the first attempt's outcome, or {@link Outcome.Forgotten}.
     *
     * @param command a command that changes keys, without an idempotency key; otherwise IllegalArgumentException
     */
    record Sequenced(WriteId id, Command command) implements Command {
        public Sequenced {
            Command write = command instanceof Fenced fenced ? fenced.command() : command;
            if (!(write instanceof Put
                    || write instanceof Delete
                    || write instanceof DeleteRange
                    || write instanceof Txn
                    || write instanceof Append
                    || write instanceof WithLease)) {
                throw new IllegalArgumentException("a write ID is supported only for writes to keys");
            }
        }

        @Override
        public boolean mayGrowState() {
            return command.mayGrowState();
        }

        @Override
        public int version() {
            return Math.max(CommandVersions.WRITE_SESSIONS, command.version());
        }

        @Override
        public boolean mayDeleteKeys() {
            return command.mayDeleteKeys();
        }
    }

    /**
     * Executes {@code then} if every condition holds, and {@code otherwise} if not, atomically at one revision. If an
     * operation fails, nothing changes.
     *
     * <p>The constructor throws IllegalArgumentException if {@link #ENTRIES_MAX}, {@link #TOTAL_ENTRIES_MAX} or
     * {@link #DEPTH_MAX} is exceeded, or if a branch writes a key twice. For a transaction with ranges, a double write
     * throws the subclass {@link DuplicateKeyException}.
     */
    record Txn(List<TxnCondition> conditions, List<TxnOperation> then, List<TxnOperation> otherwise)
            implements Command {
        public static final int ENTRIES_MAX = 128;

        /** The maximum number of conditions and operations, including those of nested transactions. */
        public static final int TOTAL_ENTRIES_MAX = 1_024;

        /** The maximum nesting depth, counting the outermost transaction. */
        public static final int DEPTH_MAX = 16;

        /**
         * The maximum number of keys in all ranges of a transaction. Each past version that is read counts as a key.
         */
        public static final int RANGE_KEYS_MAX = 10_000;

        /** The maximum number of bytes of values and history that one transaction may read. */
        public static final int READ_BYTES_MAX = 16 << 20;

        /** The maximum size of the keys and values in a transaction's result. */
        public static final int RESULT_BYTES_MAX = 2 << 20;

        private static final int SMALL_ENTRIES_MAX = 8;

        public Txn {
            conditions = List.copyOf(conditions);
            then = List.copyOf(then);
            otherwise = List.copyOf(otherwise);
            int longest = Math.max(conditions.size(), Math.max(then.size(), otherwise.size()));
            if (longest > ENTRIES_MAX) {
                throw new IllegalArgumentException(
                        "each list in a transaction can have at most " + ENTRIES_MAX + " entries, got " + longest);
            }
            if (hasRanges(conditions, then, otherwise)) {
                if (conditions.size() + entries(then, 1) + entries(otherwise, 1) > TOTAL_ENTRIES_MAX) {
                    throw new IllegalArgumentException(
                            "nested transactions can have at most " + TOTAL_ENTRIES_MAX + " entries in total");
                }
                TxnWrites.check(then);
                TxnWrites.check(otherwise);
            } else {
                checkWrittenOnce("then", then);
                checkWrittenOnce("else", otherwise);
            }
        }

        private static boolean hasRanges(
                List<TxnCondition> conditions, List<TxnOperation> then, List<TxnOperation> otherwise) {
            for (TxnCondition condition : conditions) {
                if (!(condition instanceof TxnCondition.SingleKey)) {
                    return true;
                }
            }
            return hasRanges(then) || hasRanges(otherwise);
        }

        private static boolean hasRanges(List<TxnOperation> operations) {
            for (TxnOperation operation : operations) {
                if (!(operation instanceof TxnOperation.SingleKey) || operation instanceof TxnOperation.Update) {
                    return true;
                }
            }
            return false;
        }

        private static int entries(List<TxnOperation> operations, int depth) {
            if (depth > DEPTH_MAX) {
                throw new IllegalArgumentException("transactions can be nested at most " + DEPTH_MAX + " levels deep");
            }
            int entries = operations.size();
            for (TxnOperation operation : operations) {
                if (operation instanceof TxnOperation.Nested nested) {
                    Txn txn = nested.txn();
                    entries += txn.conditions.size() + entries(txn.then, depth + 1) + entries(txn.otherwise, depth + 1);
                }
            }
            return entries;
        }

        /** Returns the operations of both branches, without descending into nested transactions. */
        public Stream<TxnOperation> operations() {
            return Stream.concat(then.stream(), otherwise.stream());
        }

        /** Returns whether an append in either branch, at any depth, creates a lease. */
        public boolean mayCreateLease() {
            return createsLease(then) || createsLease(otherwise);
        }

        private static boolean createsLease(List<TxnOperation> operations) {
            for (TxnOperation operation : operations) {
                if ((operation instanceof TxnOperation.Append append && append.ttlMillis() != 0)
                        || (operation instanceof TxnOperation.Nested nested
                                && nested.txn().mayCreateLease())) {
                    return true;
                }
            }
            return false;
        }

        /** Returns whether this is a conditional write of a few single keys. */
        private boolean isSmall() {
            boolean isSmall = conditions.size() + Math.max(then.size(), otherwise.size()) <= SMALL_ENTRIES_MAX;
            for (TxnCondition condition : conditions) {
                isSmall = isSmall
                        && (condition instanceof TxnCondition.SingleKey
                                || (condition instanceof TxnCondition.CompareCount count && count.isSmall())
                                || condition.range().singleKey() != null);
            }
            for (TxnOperation operation : then) {
                isSmall = isSmall && operation.hasOneKey() && !operation.returnsValues();
            }
            for (TxnOperation operation : otherwise) {
                isSmall = isSmall && operation.hasOneKey();
            }
            return isSmall;
        }

        private static void checkWrittenOnce(String branch, List<TxnOperation> operations) {
            Set<Key> written = new TreeSet<>();
            for (int i = 0; i < operations.size(); i++) {
                TxnOperation.SingleKey operation = (TxnOperation.SingleKey) operations.get(i);
                if (operation.writes() && !written.add(operation.key())) {
                    throw new IllegalArgumentException(
                            branch + "[" + i + "]: the key '" + operation.key() + "' is written twice");
                }
            }
        }

        @Override
        public boolean mayGrowState() {
            return then.stream().anyMatch(TxnOperation::mayGrowState)
                    || otherwise.stream().anyMatch(TxnOperation::mayGrowState);
        }

        @Override
        public int version() {
            int version = usesRanges()
                    ? CommandVersions.TXN_RANGES
                    : attachesLease(then) || attachesLease(otherwise)
                            ? CommandVersions.LEASES
                            : CommandVersions.TRANSACTIONS;
            for (TxnCondition condition : conditions) {
                int needed = switch (condition) {
                    case TxnCondition.SingleKey single -> single.key().commandVersion();
                    case TxnCondition.OnEachKey each -> each.range().commandVersion();
                    case TxnCondition.OnLock _, TxnCondition.CompareCount _ -> CommandVersions.TXN_LOCKS;
                };
                version = Math.max(version, needed);
            }
            return Math.max(version, Math.max(keyVersion(then), keyVersion(otherwise)));
        }

        /** Returns whether this transaction uses a feature of {@link CommandVersions#TXN_RANGES}. */
        public boolean usesRanges() {
            return hasRanges(conditions, then, otherwise);
        }

        /** Returns the oldest command version that supports the keys and range bounds of these operations. */
        private static int keyVersion(List<TxnOperation> operations) {
            int version = 1;
            for (TxnOperation operation : operations) {
                int needed = switch (operation) {
                    case TxnOperation.SingleKey single -> single.key().commandVersion();
                    case TxnOperation.GetRange get -> get.read().range().commandVersion();
                    case TxnOperation.DeleteRange delete -> delete.range().commandVersion();
                    case TxnOperation.Append _, TxnOperation.Unlock _ -> CommandVersions.TXN_LOCKS;
                    case TxnOperation.Nested(Txn txn) -> txn.version();
                };
                version = Math.max(version, needed);
            }
            return version;
        }

        private static boolean attachesLease(List<TxnOperation> operations) {
            for (TxnOperation operation : operations) {
                if (operation instanceof TxnOperation.Put put && put.lease() != 0) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public boolean mayDeleteKeys() {
            return operations().anyMatch(TxnOperation::writes);
        }
    }

    /**
     * Creates a sequential key: the prefix followed by the command's revision in {@value #DIGITS} digits, which sorts
     * after all earlier appends to the prefix. Fails if that key already exists.
     *
     * @param prefix at most {@link #PREFIX_BYTES_MAX} bytes; otherwise IllegalArgumentException
     */
    record Append(Key prefix, ByteBuffer value) implements Command {
        /** The length of the zero-padded suffix: one digit more than the largest revision has. */
        public static final int DIGITS = 20;

        public static final int PREFIX_BYTES_MAX = Key.BYTES_MAX - DIGITS;

        public Append {
            if (prefix.length() > PREFIX_BYTES_MAX) {
                throw new IllegalArgumentException(
                        "a prefix must be at most " + PREFIX_BYTES_MAX + " bytes, got " + prefix.length());
            }
        }

        /** Returns the key that this append creates when it is applied at {@code revision}. */
        public Key keyAt(long revision) {
            return keyAt(prefix, revision);
        }

        public static Key keyAt(Key prefix, long revision) {
            byte[] key = Arrays.copyOf(prefix.sharedBytes(), prefix.length() + DIGITS);
            long rest = revision;
            for (int at = key.length - 1; at >= prefix.length(); at--) {
                key[at] = (byte) ('0' + rest % 10);
                rest /= 10;
            }
            return Key.wrap(key);
        }

        @Override
        public boolean mayGrowState() {
            return true;
        }

        @Override
        public int version() {
            return Math.max(CommandVersions.TRANSACTIONS, Key.commandVersion(prefix.length() + DIGITS));
        }

        @Override
        public boolean mayDeleteKeys() {
            return false;
        }
    }

    /**
     * Applies {@code command} only if the lock {@code name} is held with the fencing token {@code fence}. This rejects
     * the writes of a former holder that has not yet noticed losing the lock.
     *
     * @param name see {@link LeaseCommand#checkLock}
     * @param command a command that changes keys, or a {@link LeaseCommand.Revoke} that releases the lock; otherwise
     *     IllegalArgumentException
     */
    record Fenced(Key name, long fence, Command command) implements Command {
        public Fenced {
            LeaseCommand.checkLock(name);
            if (command instanceof Idempotent
                    || command instanceof Sequenced
                    || command instanceof Fenced
                    || command instanceof Authenticated
                    || command instanceof AccessCommand
                    || command instanceof HistoryCommand
                    || isUnfenceableLeaseCommand(command)) {
                throw new IllegalArgumentException(
                        "this operation does not accept a fencing token, or already has one");
            }
        }

        /**
         * Returns whether this is a lease command that cannot be guarded by a fencing token. Only a revocation can be
         * guarded, because that is how a lock is released.
         */
        private static boolean isUnfenceableLeaseCommand(Command command) {
            return command instanceof LeaseCommand
                    && !(command instanceof LeaseCommand.Revoke end && end.kind() == LeaseKind.NATIVE);
        }

        @Override
        public boolean mayGrowState() {
            return command.mayGrowState();
        }

        @Override
        public int version() {
            return Math.max(CommandVersions.LEASES, command.version());
        }

        @Override
        public boolean mayDeleteKeys() {
            return command.mayDeleteKeys();
        }
    }

    /**
     * Applies {@code command} and attaches the written key to a lease.
     *
     * @param lease an existing lease, or 0 to create a lease for this key
     * @param ttlMillis the TTL of the new lease; 0 with an existing one
     * @param command a {@link Put} or {@link Append}; otherwise IllegalArgumentException
     */
    record WithLease(long lease, long ttlMillis, Command command) implements Command {
        public WithLease {
            if (lease < 0 || (lease == 0) == (ttlMillis == 0)) {
                throw new IllegalArgumentException("specify exactly one of a lease ID and a TTL");
            }
            if (lease == 0) {
                LeaseCommand.checkTtl(ttlMillis);
            }
            if (!(command instanceof Put) && !(command instanceof Append)) {
                throw new IllegalArgumentException("a lease can be attached only to a put or an append");
            }
        }

        @Override
        public boolean mayGrowState() {
            return true;
        }

        @Override
        public int version() {
            return Math.max(CommandVersions.LEASES, command.version());
        }

        @Override
        public boolean mayDeleteKeys() {
            return false;
        }
    }

    /**
     * Applies {@code command} if the caller is authorized. While authentication is off, every caller is.
     *
     * @param command anything but another {@link Authenticated}; otherwise IllegalArgumentException
     */
    record Authenticated(Credential caller, Command command) implements Command {
        public Authenticated {
            if (command instanceof Authenticated) {
                throw new IllegalArgumentException("a command can have only one caller");
            }
        }

        @Override
        public boolean mayGrowState() {
            return command.mayGrowState();
        }

        @Override
        public int version() {
            return Math.max(caller.version(), command.version());
        }

        @Override
        public boolean mayDeleteKeys() {
            return command.mayDeleteKeys();
        }
    }
}
