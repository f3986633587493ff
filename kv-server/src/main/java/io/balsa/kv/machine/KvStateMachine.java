package io.balsa.kv.machine;

import io.balsa.kv.Access;
import io.balsa.kv.AccessCommand;
import io.balsa.kv.ChangeListener;
import io.balsa.kv.Command;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.HistoryStatus;
import io.balsa.kv.IdempotencyLookup;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.LockListener;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.Outcome;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.State;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine: applies the committed commands in the order of the log and answers queries. Owned by one
 * thread.
 *
 * <p>{@link #apply} is total and pure. Whatever the bytes are, it answers, and the answer and the state behind it follow
 * from the commands so far alone, so servers that have applied the same log hold the same state. It keeps three things in
 * memory beside the {@link State}, the revision, the hash and the counters of the idempotency records: whoever replaces the
 * state's content calls {@link #reload}.
 */
public final class KvStateMachine {
    /** The oldest idempotency record goes when there are more. */
    public static final int IDEMPOTENCY_RECORDS_MAX = 65_536;

    /** The oldest idempotency records go when all of them measure more, keys included. */
    public static final long IDEMPOTENCY_BYTES_MAX = 64L << 20;

    private final MeteredState state;
    private final Records records;
    private final Revision revision;
    private final VersionRules rules;
    private final Queries queries;
    private final LeaseTable leaseTable;
    private final LockTable locks;
    private final KeyTable keys;
    private final Leases leases;
    private final Transactions transactions;
    private final ReadAhead readAhead;
    private final IdempotencyTable idempotency;
    private final AccessTable access;
    private final History history;
    private final HistoryQueries historyQueries;
    private final ChangeRecorder recorder;
    private final ChangeListener changes;
    private long fencesRefused;

    public KvStateMachine(State state) {
        this(state, ChangeListener.NONE);
    }

    /** @param changes hears of what the commands change, and at once of the revision that the state begins at */
    public KvStateMachine(State state, ChangeListener changes) {
        this(state, changes, IDEMPOTENCY_RECORDS_MAX, IDEMPOTENCY_BYTES_MAX);
    }

    KvStateMachine(State state, int idempotencyRecordsMax, long idempotencyBytesMax) {
        this(state, ChangeListener.NONE, idempotencyRecordsMax, idempotencyBytesMax);
    }

    KvStateMachine(State state, ChangeListener changes, int idempotencyRecordsMax, long idempotencyBytesMax) {
        this(state, changes, idempotencyRecordsMax, idempotencyBytesMax, LeaseLimits.DEFAULT);
    }

    KvStateMachine(
            State state,
            ChangeListener changes,
            int idempotencyRecordsMax,
            long idempotencyBytesMax,
            LeaseLimits leaseLimits) {
        this(state, changes, idempotencyRecordsMax, idempotencyBytesMax, leaseLimits, History.ENTRY_BYTES_MAX);
    }

    KvStateMachine(
            State stored,
            ChangeListener changes,
            int idempotencyRecordsMax,
            long idempotencyBytesMax,
            LeaseLimits leaseLimits,
            long historyEntryBytesMax) {
        this.state = new MeteredState(stored);
        this.changes = changes;
        this.records = new Records(state);
        this.revision = new Revision(records);
        this.rules = new VersionRules(records);
        this.leaseTable = new LeaseTable(records, state, leaseLimits);
        this.history = new History(records, state, revision, historyEntryBytesMax);
        this.historyQueries = new HistoryQueries(state, history, revision, leaseTable);
        this.recorder = new ChangeRecorder(changes, history);
        this.locks = new LockTable(records, leaseTable, recorder);
        this.access = new AccessTable(records, state, revision, rules);
        this.queries = new Queries(
                state,
                revision,
                leaseTable,
                locks,
                access,
                rules,
                historyQueries,
                query -> precedent(query.command(), query.since()));
        this.keys = new KeyTable(records, revision, leaseTable, recorder, rules);
        this.leases = new Leases(leaseTable, locks, keys, revision);
        this.transactions = new Transactions(state, keys, history, revision);
        this.readAhead = new ReadAhead(state, records, leaseTable, revision);
        this.idempotency = new IdempotencyTable(records, revision, rules, idempotencyRecordsMax, idempotencyBytesMax);
        reload();
    }

    /** From now on {@code listener} hears where the queues of locks move, and nobody else. */
    public void tell(LockListener listener) {
        locks.tell(listener);
    }

    /** The state's content is another one: that of a snapshot. */
    public void reload() {
        readAhead.forget();
        records.reload();
        revision.reload();
        rules.reload();
        idempotency.reload();
        leaseTable.reload();
        access.reload();
        history.reload();
        changes.replaced(revision.last());
    }

    /**
     * Applies the command of the log's entry {@code index}; one that cannot be read changes nothing on any server.
     *
     * @param index {@link #lastApplied} + 1, or AssertionError
     * @param command read from position to limit, which do not move; not changed by anyone afterwards
     */
    public Outcome apply(long index, ByteBuffer command) {
        Outcome outcome = beginApply(index, command);
        if (isApplying()) {
            continueApply(Long.MAX_VALUE);
        }
        return outcome;
    }

    /**
     * Like {@link #apply}, but leaves the removal of deleted ranges and of the keys of ended leases to {@link #continueApply}. The
     * outcome, the revision, the locks and, unless {@link #hasUnreportedChanges}, the reported changes are final on return.
     */
    public Outcome beginApply(long index, ByteBuffer command) {
        checkNext(index);
        revision.nextEntry();
        history.beginEntry();
        Outcome outcome;
        try {
            Command decoded = CommandCodec.decode(command);
            outcome = access.current().isOn() && !(decoded instanceof Command.By) && !isOfServers(decoded)
                    ? new Outcome.Denied(revision.last(), false)
                    : decoded.giveTo(new Application(command, null));
        } catch (MalformedCommandException malformed) {
            outcome = new Outcome.Invalid(revision.last(), malformed.reason());
        }
        readAhead.forget();
        if (!isApplying()) {
            records.applied(index);
        }
        return outcome;
    }

    /**
     * Does about {@code workMax} of the reading that the next entry's command needs. Optional; queries may run between calls.
     *
     * @return whether {@link #beginApply} is now quick
     */
    public boolean prepare(ByteBuffer command, long workMax) {
        return readAhead.proceed(command, workMax);
    }

    /** Whether an entry is applied in part. Until it is complete, no key may be queried and no other entry applied. */
    public boolean isApplying() {
        return keys.hasPendingRemovals();
    }

    /** Returns whether the listener has yet to hear of some changes up to {@link #revision}: only while history is on. */
    public boolean hasUnreportedChanges() {
        return recorder.hasDeferred();
    }

    /** Continues the entry that {@link #isApplying}: by at least one key, and until about {@code workMax} is done. */
    public void continueApply(long workMax) {
        long before = work();
        do {
            keys.removeNext();
        } while (isApplying() && work() - before < workMax);
        if (!isApplying()) {
            records.applied(state.lastApplied() + 1);
        }
    }

    /** Returns a running total of the work of commands and queries, in bytes copied or their equivalent. It affects no result. */
    public long work() {
        return state.work();
    }

    /** What leaders write on their own account: that time passes, and that somebody waits for a lock. */
    private static boolean isOfServers(Command command) {
        return command instanceof LeaseCommand.Elapsed
                || (command instanceof LeaseCommand.KeepAlive renewal && !renewal.etcd())
                || command instanceof HistoryCommand.Trim
                || command instanceof HistoryCommand.Freeze
                || command instanceof HistoryCommand.EnableForEtcd
                || command instanceof HistoryCommand.AdvanceForEtcd;
    }

    /** Why a caller's command changes nothing; null: he may do that. */
    private Outcome.@Nullable Denied denial(Command.By by) {
        Access now = access.current();
        String user = now.userOf(by.caller());
        boolean may =
                !now.isOn() || (user != null && by.command().giveTo(new Authorizer(now, user, leaseTable, rules)));
        return may ? null : new Outcome.Denied(revision.last(), user != null);
    }

    /** Who may do what, as of the last entry applied. Any thread. */
    public Access access() {
        return access.current();
    }

    /**
     * Records the cluster's membership, so that it is always as old as the state, on this disk and in every copy of it.
     *
     * @param index {@link #lastApplied} + 1, or AssertionError
     * @param membership the entry's command, which means nothing here; read from position to limit, which do not move
     * @param commandVersion the version that this membership requires of all servers
     */
    public Outcome applyMembership(long index, ByteBuffer membership, int commandVersion) {
        checkNext(index);
        if (commandVersion >= CommandCodec.FIRST_VERSION_WITH_CORRECTED_RULES && !rules.corrected()) {
            rules.correct();
            access.migrate();
        }
        ByteBuffer record = ByteBuffer.allocate(Long.BYTES + membership.remaining());
        record.putLong(index).put(membership.duplicate());
        records.put(Tables.MEMBERSHIP, record.array());
        records.applied(index);
        return new Outcome.MembershipRecorded(revision.last());
    }

    /** Whether {@link CommandCodec#FIRST_VERSION_WITH_CORRECTED_RULES} could change the result of this command. */
    public boolean needsCorrectedRules(ByteBuffer command) {
        return VersionRules.affect(command, leaseTable);
    }

    /** The last one recorded; null when there was none. */
    public @Nullable RecordedMembership membership() {
        byte[] record = state.get(Tables.MEMBERSHIP);
        return record == null
                ? null
                : new RecordedMembership(
                        Tables.number(record, 0),
                        ByteBuffer.wrap(record, Long.BYTES, record.length - Long.BYTES)
                                .slice()
                                .asReadOnlyBuffer());
    }

    /** The command of the log's entry {@code index}. */
    public record RecordedMembership(long index, ByteBuffer command) {}

    /**
     * Turns a restored or recovered state into that of a new cluster, as log entry {@code index}. Removes all leases, locks and leased
     * keys: their holders may have been replaced in the history that was lost. Clears the recorded history, which would not show these removals.
     *
     * @param firstRevision greater than any revision that the old cluster can have issued
     * @param followsGap whether the old cluster cannot have issued the preceding revision either. No client can then resume a watch
     *     of the old cluster at {@code firstRevision}, so new watches may start there
     */
    public void beginAnew(long index, long firstRevision, boolean followsGap) {
        checkNext(index);
        List<byte[]> over = new ArrayList<>();
        state.scan(Tables.keysFrom(new byte[0]), Tables.keysTo(null), false, (key, record) -> {
            if (Tables.lease(record) != 0) {
                over.add(key);
            }
            return true;
        });
        state.scan(Tables.leasesFrom(), Tables.locksTo(null), false, (key, record) -> over.add(key));
        over.forEach(records::remove);
        records.put(Tables.LEASE_TIME, Tables.numbers(leaseTable.now(), 0));
        long leap = firstRevision - revision.last();
        revision.leap(leap);
        history.clear(followsGap && leap > 1);
        records.applied(index);
        reload();
    }

    /** Advances over an entry that holds nothing for this machine: a no-op. */
    public void applyNoOp(long index) {
        checkNext(index);
        records.applied(index);
    }

    /** Answers from the state as it is now. */
    public QueryResult query(Query query) {
        return query.giveTo(queries);
    }

    /**
     * Like {@link #query}, but a count or a query of history returns null after {@code workMax}. The next call continues a count if
     * nothing was applied in between, and a query of history if it passes the same object.
     */
    public @Nullable QueryResult querySlice(Query query, long workMax) {
        return queries.slice(query, workMax);
    }

    /** Discards the progress of a query of history that will not be continued. */
    public void abandonHistoryQuery() {
        historyQueries.abandon();
    }

    /**
     * What is known of earlier attempts at this very command, as of {@link #lastApplied}.
     *
     * @param since a revision that the store had before the first attempt was sent
     */
    public IdempotencyLookup precedent(ByteBuffer command, long since) {
        try {
            Command decoded = CommandCodec.decode(command);
            String user = null;
            if (decoded instanceof Command.By by) {
                if (denial(by) != null) {
                    return IdempotencyLookup
                            .NONE; // It will be refused as such, and told nothing of what others have done.
                }
                decoded = by.command();
                user = access.current().userOf(by.caller());
            }
            return decoded instanceof Command.Once once
                    ? idempotency.precedent(once, command, user, since)
                    : IdempotencyLookup.NONE;
        } catch (MalformedCommandException malformed) {
            return IdempotencyLookup.NONE; // It will be refused as such.
        }
    }

    /** One more for each entry that changed a key or made a lease, and for each lease that ended; it never goes back. */
    public long revision() {
        return revision.last();
    }

    /** Returns the settings and extent of history. */
    public HistoryStatus history() {
        return history.status();
    }

    /** Returns whether the state has records that only a release with history can maintain. */
    public boolean hasEverHadHistory() {
        return history.wasEverEnabled();
    }

    /** Returns how often the leader must propose {@link HistoryCommand.Trim}; {@link Long#MAX_VALUE} while history is empty. */
    public long millisBetweenTrims() {
        return history.millisBetweenTrims();
    }

    /** Returns how much time trims may still report without dropping changes of the current revision. */
    public long millisUntilCurrentChangesExpire() {
        return history.millisUntilCurrentChangesExpire();
    }

    /** Returns whether a {@link HistoryCommand.Trim} would remove something now. */
    public boolean hasHistoryToDrop() {
        return history.hasBlockToDrop();
    }

    /** How many there are. */
    public long leases() {
        return leaseTable.count();
    }

    /** How many have ended since the start of this process because nobody kept them alive. */
    public long leasesExpired() {
        return leases.expired();
    }

    /** How many writes were refused since the start of this process because their lock was lost. */
    public long fencesRefused() {
        return fencesRefused;
    }

    /** Whether a command may be applied now; see {@link State#hasRoom}. */
    public boolean hasRoom() {
        return state.hasRoom();
    }

    /** The index of the last entry applied. */
    public long lastApplied() {
        return state.lastApplied();
    }

    /** The index of the last entry whose effects are durable. */
    public long durableIndex() {
        return state.durableIndex();
    }

    /** How much time may pass before a lease ends; {@link Long#MAX_VALUE}: there is none. */
    public long millisToNextEnd() {
        return leaseTable.millisToNextEnd();
    }

    /** See {@link State#isDiskLow}. */
    public boolean isDiskLow() {
        return state.isDiskLow();
    }

    /** See {@link State#spareBytes}. */
    public long spareBytes() {
        return state.spareBytes();
    }

    /** See {@link State#liveBytes}. */
    public long stateBytes() {
        return state.liveBytes();
    }

    /**
     * {@link StateHash} of all of the state, kept up to date by each entry: equal on servers with equal {@link #lastApplied}, or
     * one of them is wrong.
     */
    public long stateHash() {
        return records.hash();
    }

    private void checkNext(long index) {
        if (index != state.lastApplied() + 1 || isApplying()) {
            throw new AssertionError("entry " + index + " applied out of order, after entry " + state.lastApplied());
        }
    }

    /** Gives each kind of command to the table that it changes. */
    private final class Application implements Command.Handler<Outcome> {
        private final ByteBuffer bytes;
        private final @Nullable String user;

        /** @param bytes the whole command */
        Application(ByteBuffer bytes, @Nullable String user) {
            this.bytes = bytes;
            this.user = user;
        }

        @Override
        public Outcome onPut(Command.Put put) {
            return keys.put(put);
        }

        @Override
        public Outcome onDelete(Command.Delete delete) {
            return keys.delete(delete);
        }

        @Override
        public Outcome onDeleteRange(Command.DeleteRange delete) {
            if (delete.isLarge()) {
                history.beginLargeDelete();
            }
            return keys.deleteRange(readAhead.keysOf(delete));
        }

        @Override
        public Outcome onOnce(Command.Once once) {
            return idempotency.once(once, bytes, user, this);
        }

        @Override
        public Outcome onTxn(Command.Txn txn) {
            return transactions.commit(txn);
        }

        @Override
        public Outcome onAppend(Command.Append append) {
            return keys.append(append);
        }

        @Override
        public Outcome onFenced(Command.Fenced fenced) {
            long holder = locks.holder(fenced.name());
            if (holder == fenced.fence()) {
                return fenced.command().giveTo(this);
            }
            fencesRefused++;
            return new Outcome.FenceLost(revision.last(), holder);
        }

        @Override
        public Outcome onAttached(Command.Attached attached) {
            return keys.attached(attached);
        }

        @Override
        public Outcome onBy(Command.By by) {
            Outcome denied = denial(by);
            if (denied != null) {
                return denied;
            }
            String caller = access.current().userOf(by.caller());
            leaseTable.madeBy(access.current().isOn() ? caller : null);
            try {
                return by.command().giveTo(new Application(bytes, caller));
            } finally {
                leaseTable.madeBy(null);
            }
        }

        @Override
        public Outcome onLease(LeaseCommand command) {
            return command.giveTo(leases);
        }

        @Override
        public Outcome onAccess(AccessCommand command) {
            state.addWork(access.current().estimatedBytes());
            return command.giveTo(access);
        }

        @Override
        public Outcome onHistory(HistoryCommand command) {
            return history.apply(command);
        }
    }
}
