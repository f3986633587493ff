package io.balsa.kv.machine;

import io.balsa.kv.Access;
import io.balsa.kv.AccessCommand;
import io.balsa.kv.ChangeListener;
import io.balsa.kv.Command;
import io.balsa.kv.CommandVersions;
import io.balsa.kv.Credential;
import io.balsa.kv.HistoryCommand;
import io.balsa.kv.HolderListener;
import io.balsa.kv.IdempotencyKey;
import io.balsa.kv.IdempotencyLookup;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.LockListener;
import io.balsa.kv.MalformedCommandException;
import io.balsa.kv.Outcome;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.State;
import io.balsa.kv.StateStorage;
import io.balsa.kv.codec.CommandCodec;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state machine: applies committed commands in log order and executes queries. Owned by one thread.
 *
 * <p>{@link #apply} is deterministic and returns an outcome for any bytes, so servers that have applied the same log
 * hold the same state. Parts of the {@link State} are cached in memory, so {@link #reload} must be called after its
 * content is replaced.
 */
public final class KvStateMachine {
    /** The number of idempotency records above which the oldest one is evicted. */
    public static final int IDEMPOTENCY_RECORDS_MAX = 65_536;

    /** The total size of idempotency records, including their keys, above which the oldest ones are evicted. */
    public static final long IDEMPOTENCY_BYTES_MAX = 64L << 20;

    /** Skipping a removed record in a scan takes about as long as copying this many bytes. */
    private static final int SKIPPED_RECORD_WORK = 256;

    private final StateStorage storage;
    private final MeteredState state;
    private final Records records;
    private final Revision revision;
    private final VersionRules rules;
    private final Queries queries;
    private final LeaseTable leaseTable;
    private final LockTable locks;
    private final KeyTable keys;
    private final LeaseStatistics statistics;
    private final Transactions transactions;
    private final ReadAhead readAhead;
    private final IdempotencyTable idempotency;
    private final SessionTable sessions;
    private final AccessTable access;
    private final History history;
    private final HistoryView historyView;
    private final PendingSteps pending = new PendingSteps();
    private final ChangeListener changes;

    public KvStateMachine(State state) {
        this(state, ChangeListener.NONE);
    }

    /**
     * Creates a state machine on an existing or empty state.
     *
     * @param changes receives the state's current revision immediately, and every change afterwards. Only a
     *     {@link ChangeLog} lets the state machine answer a {@link Query.Since}
     */
    public KvStateMachine(State state, ChangeListener changes) {
        this(state, changes, StateLimits.DEFAULT);
    }

    KvStateMachine(State stored, ChangeListener changes, StateLimits limits) {
        this.storage = stored;
        this.state = new MeteredState(stored);
        this.changes = changes;
        this.records = new Records(state);
        this.revision = new Revision(records);
        this.rules = new VersionRules(records);
        this.leaseTable = new LeaseTable(records, state, limits, rules);
        this.history = new History(records, state, revision, rules, limits.historyEntryBytes());
        HistoryQueries historyQueries = new HistoryQueries(state, history, revision, leaseTable);
        this.historyView = new HistoryView(history, historyQueries);
        ChangeRecorder recorder = new ChangeRecorder(changes, history, pending);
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
                new ChangedKeys(state, changes instanceof ChangeLog log ? log : null),
                query -> lookupEarlierAttempt(query.command(), query.since()));
        this.keys = new KeyTable(records, revision, leaseTable, recorder, rules, pending);
        this.statistics = new LeaseStatistics(leaseTable);
        this.transactions = new Transactions(state, keys, leaseTable, locks, history, revision);
        this.readAhead = new ReadAhead(state, records, leaseTable, revision);
        this.idempotency =
                new IdempotencyTable(records, revision, rules, limits.idempotencyRecords(), limits.idempotencyBytes());
        this.sessions = new SessionTable(records, state, revision, limits);
        reload();
    }

    /** Sets the listener for changes to lock queues, replacing the previous one. */
    public void setLockListener(LockListener listener) {
        locks.setListener(listener);
    }

    /** Sets the listener for lock holders and ended leases, replacing the previous one. */
    public void setHolderListener(HolderListener listener) {
        locks.holders.setListener(listener);
    }

    /** Rebuilds all in-memory caches from the state, for example after a snapshot has replaced it. */
    public void reload() {
        readAhead.reset();
        records.reload();
        revision.reload();
        rules.reload();
        idempotency.reload();
        sessions.reload();
        leaseTable.reload();
        locks.holders.reload();
        access.reload();
        history.reload();
        changes.replaced(revision.last());
    }

    /**
     * Applies the command of log entry {@code index}. A malformed command changes nothing on any server.
     *
     * @param index {@link #lastApplied} + 1; otherwise AssertionError
     * @param command the encoded command. Its position is not moved, and its bytes must not be modified afterwards
     */
    public Outcome apply(long index, ByteBuffer command) {
        Outcome outcome = beginApply(index, command);
        if (isApplying()) {
            continueApply(Long.MAX_VALUE);
        }
        return outcome;
    }

    /**
     * Like {@link #apply}, but leaves the keys of deleted ranges, ended leases and large transactions to
     * {@link #continueApply}. On return, the outcome, the revision and the locks are final. The listener has received
     * all changes once {@link #isApplying} is false.
     */
    public Outcome beginApply(long index, ByteBuffer command) {
        checkNext(index);
        revision.nextEntry();
        history.beginEntry();
        Outcome outcome;
        try {
            Command decoded = CommandCodec.decode(command);
            outcome = lacksCaller(decoded)
                    ? new Outcome.Denied(revision.last(), false)
                    : new Dispatcher(command, null, false).dispatch(decoded);
        } catch (MalformedCommandException malformed) {
            outcome = new Outcome.Invalid(revision.last(), malformed.reason());
        }
        readAhead.reset();
        if (!isApplying()) {
            records.applied(index);
        }
        return outcome;
    }

    /**
     * Reads the data that the next entry's command will need, pausing after about {@code workMax} units of
     * {@code work()}. This is optional, and queries may run between calls.
     *
     * @return whether all data has been read, so that {@link #beginApply} will be quick
     */
    public boolean prepare(ByteBuffer command, long workMax) {
        return readAhead.proceed(command, workMax);
    }

    public RenewalForecast renewalForecast() {
        return new RenewalForecast(state, pending, leaseTable, locks, access, rules, revision, this::isPermitted);
    }

    /** Returns whether an entry is partly applied. Until it completes, no key may be read and no entry applied. */
    public boolean isApplying() {
        return !pending.isEmpty();
    }

    /** Continues a partly applied entry: runs at least one step, and stops after about {@code workMax} of work. */
    public void continueApply(long workMax) {
        long before = work();
        do {
            pending.runNext();
        } while (isApplying() && work() - before < workMax);
        if (!isApplying()) {
            records.applied(state.lastApplied() + 1);
        }
    }

    /**
     * Returns a running total of the cost of commands and queries, in bytes copied or their equivalent. It is used to
     * bound the time spent per call, and affects no result.
     */
    public long work() {
        // The state's own count must omit skipped records, because it limits the past reads of transactions.
        return state.work() + SKIPPED_RECORD_WORK * state.skippedRecords();
    }

    private boolean lacksCaller(Command command) {
        return access.current().isAuthEnabled()
                && !(command instanceof Command.Authenticated)
                && !command.isProposedByLeader();
    }

    private boolean isPermitted(Command command) {
        return command instanceof Command.Authenticated by ? denial(by) == null : !lacksCaller(command);
    }

    /** Returns a denial if the caller is not authorized for the command, and otherwise null. */
    private Outcome.@Nullable Denied denial(Command.Authenticated authenticated) {
        String user = access.current().userOf(authenticated.caller());
        return mayRun(user, authenticated.command()) ? null : new Outcome.Denied(revision.last(), user != null);
    }

    private boolean mayRun(@Nullable String user, Command command) {
        Access accessSnapshot = access.current();
        return !accessSnapshot.isAuthEnabled()
                || (user != null && new Authorizer(accessSnapshot, user, leaseTable, rules).permits(command));
    }

    /** Returns the users, roles and tokens as of the last applied entry. Thread-safe. */
    public Access access() {
        return access.current();
    }

    /**
     * Stores a membership entry in the state, so that every checkpoint, snapshot and backup includes its membership.
     *
     * @param index {@link #lastApplied} + 1; otherwise AssertionError
     * @param membership the entry's bytes, which are opaque here. The position is not moved
     * @param commandVersion the version that this membership requires of all servers
     */
    public Outcome applyMembership(long index, ByteBuffer membership, int commandVersion) {
        checkNext(index);
        if (commandVersion >= CommandVersions.CORRECTED_RULES && !rules.corrected()) {
            rules.enableCorrections();
            access.migrate();
        }
        if (commandVersion >= CommandVersions.HISTORY_OVERHEAD) {
            history.countOverhead();
        }
        if (commandVersion >= CommandVersions.UNRECORDED_VALUES) {
            history.enableVersion12Rules();
        }
        ByteBuffer record = ByteBuffer.allocate(Long.BYTES + membership.remaining());
        record.putLong(index).put(membership.duplicate());
        records.put(Tables.MEMBERSHIP, record.array());
        records.applied(index);
        return new Outcome.MembershipRecorded(revision.last());
    }

    /** Returns the last applied membership, or null if there is none. */
    public @Nullable RecordedMembership membership() {
        byte[] record = state.get(Tables.MEMBERSHIP);
        return record == null ? null : StateRecords.membership(record);
    }

    /** An encoded membership and the index of its log entry. */
    public record RecordedMembership(long index, ByteBuffer command) {}

    /**
     * Turns a restored or recovered state into that of a new cluster, as one or more log entries. Ends all locks and
     * leases, but keeps the keys that were written with a TTL; see {@link LeaseReset}. Clears the recorded history, which
     * would not show these changes. After a crash, the state is usable only for repeating this call.
     *
     * @param firstRevision the new cluster's first revision, greater than any that the old cluster can have issued. The
     *     keys with a TTL take further revisions
     * @param followsGap whether the old cluster cannot have issued {@code firstRevision - 1} either. No watch from the
     *     old cluster can then resume at {@code firstRevision}, so it is safe to let watches start there
     * @param flush makes the applied entries durable, so that they no longer occupy memory
     */
    public void resetForNewCluster(long firstRevision, boolean followsGap, Runnable flush) {
        BulkRemoval removal = new BulkRemoval(state, records, flush);
        long revisionGap = new LeaseReset(state, records, leaseTable, removal).run(firstRevision) - revision.last();
        history.removeChanges(removal);
        revision.skip(revisionGap);
        history.clear(followsGap && revisionGap > 1);
        records.applied(lastApplied() + 1);
        reload();
    }

    /** Returns the number of keys that {@link #resetForNewCluster} would remove with their leases. */
    public long keysRemovedByReset() {
        return LeaseReset.removedKeys(state);
    }

    public void applyNoOp(long index) {
        checkNext(index);
        records.applied(index);
    }

    public QueryResult query(Query query) {
        return queries.execute(query);
    }

    /**
     * Like {@link #query}, but splits long queries into slices. A count, a search for changed keys or a history
     * query returns null once it has used {@code workMax} units of work, and the caller calls again to continue it.
     *
     * <p>The first two keep their progress only if no entry was applied between the calls. A history query keeps its progress
     * only if the same query object is passed again.
     */
    public @Nullable QueryResult querySlice(Query query, long workMax) {
        return queries.slice(query, workMax);
    }

    /**
     * Looks up the outcome of an earlier attempt at this idempotent or sequenced command, as of {@link #lastApplied}.
     *
     * @param since a revision that the store had before the first attempt was sent
     */
    public IdempotencyLookup lookupEarlierAttempt(ByteBuffer command, long since) {
        try {
            Command decoded = CommandCodec.decode(command);
            String user = null;
            if (decoded instanceof Command.Authenticated authenticated) {
                if (denial(authenticated) != null) {
                    // Applying the command will deny it. Stored outcomes must not be revealed to this caller.
                    return IdempotencyLookup.NONE;
                }
                decoded = authenticated.command();
                user = access.current().userOf(authenticated.caller());
            }
            if (decoded instanceof Command.Sequenced sequenced) {
                String owner = access.current().isAuthEnabled() ? user : null;
                return new IdempotencyLookup(sessions.lookup(sequenced.id(), command, owner), false);
            }
            return decoded instanceof Command.Idempotent idempotent
                    ? idempotency.lookup(idempotent, command, user, since)
                    : IdempotencyLookup.NONE;
        } catch (MalformedCommandException malformed) {
            return IdempotencyLookup.NONE; // Applying the command will reject it as malformed.
        }
    }

    /**
     * Returns the store's revision. It increases with each entry that changes keys, and when a native lease is created,
     * expires or is revoked.
     */
    public long revision() {
        return revision.last();
    }

    public HistoryView history() {
        return historyView;
    }

    public LeaseStatistics leases() {
        return statistics;
    }

    public StateStorage storage() {
        return storage;
    }

    public long lastApplied() {
        return state.lastApplied();
    }

    /** Returns the total lease time that leaders have replicated. */
    public long leaseClockMillis() {
        return leaseTable.now();
    }

    /** Returns a lower bound on the time until the next lease expires, or {@link Long#MAX_VALUE} without leases. */
    public long millisToNextExpiry() {
        return leaseTable.millisToNextExpiry();
    }

    /**
     * Returns the {@link StateHash} of the whole state. Servers with the same {@link #lastApplied} have the same hash
     * unless one has diverged.
     */
    public long stateHash() {
        return records.hash();
    }

    private void checkNext(long index) {
        if (index != state.lastApplied() + 1 || isApplying()) {
            throw new AssertionError("entry " + index + " applied out of order, after entry " + state.lastApplied());
        }
    }

    /** Dispatches each kind of command to the component that applies it. */
    private final class Dispatcher {
        private final ByteBuffer bytes;
        private final @Nullable String user;
        private final boolean isFromServer;
        private @Nullable IdempotencyKey idempotencyKey;

        /** Creates the dispatcher for one log entry, whose complete encoded command is {@code bytes}. */
        Dispatcher(ByteBuffer bytes, @Nullable String user, boolean isFromServer) {
            this.bytes = bytes;
            this.user = user;
            this.isFromServer = isFromServer;
        }

        Outcome dispatch(Command command) {
            return switch (command) {
                case Command.Put put -> keys.put(put);
                case Command.Delete delete -> keys.delete(delete);
                case Command.DeleteRange delete -> deleteRange(delete);
                case Command.Idempotent idempotent -> applyOnce(idempotent);
                case Command.Sequenced(var id, Command inner) ->
                    sessions.applyOnce(id, bytes, owner(), () -> dispatch(inner));
                case Command.Txn txn ->
                    transactions.commit(txn, owner(), lease -> applyToLeases(new LeaseCommand.Revoke(lease)));
                case Command.Append append -> keys.append(append);
                case Command.Fenced fenced -> applyIfHolder(fenced);
                case Command.WithLease withLease -> keys.putWithLease(withLease, owner());
                case Command.Authenticated authenticated -> applyAsCaller(authenticated);
                case LeaseCommand lease -> applyToLeases(lease);
                case AccessCommand change -> changeAccess(change);
                case HistoryCommand change -> history.apply(change);
            };
        }

        private Outcome deleteRange(Command.DeleteRange delete) {
            if (delete.isLarge()) {
                history.beginLargeDelete();
            }
            return keys.deleteRange(readAhead.keysOf(delete));
        }

        private Outcome applyOnce(Command.Idempotent idempotent) {
            idempotencyKey = idempotent.id();
            return idempotency.applyOnce(idempotent, bytes, user, () -> dispatch(idempotent.command()));
        }

        private Outcome applyIfHolder(Command.Fenced fenced) {
            long holder = locks.holder(fenced.name());
            if (holder == fenced.fence()) {
                return dispatch(fenced.command());
            }
            statistics.fencesRejected++;
            return new Outcome.FenceLost(revision.last(), holder);
        }

        private Outcome applyAsCaller(Command.Authenticated authenticated) {
            Outcome denied = denial(authenticated);
            String caller = access.current().userOf(authenticated.caller());
            if (denied != null) {
                // All attempts of a sequenced write get one outcome, even if the user's roles change between them.
                return caller != null && authenticated.command() instanceof Command.Sequenced sequenced
                        ? sessions.applyOnce(sequenced.id(), bytes, caller, () -> denied)
                        : denied;
            }

            return new Dispatcher(bytes, caller, authenticated.caller().equals(Credential.SERVER))
                    .dispatch(authenticated.command());
        }

        private Outcome applyToLeases(LeaseCommand command) {
            return new Leases(
                            leaseTable,
                            locks,
                            keys,
                            revision,
                            statistics,
                            owner(),
                            this::isPermitted,
                            isFromServer,
                            idempotencyKey)
                    .apply(command);
        }

        private boolean isPermitted(Command command) {
            return mayRun(user, command);
        }

        private @Nullable String owner() {
            return access.current().isAuthEnabled() ? user : null;
        }

        private Outcome changeAccess(AccessCommand command) {
            state.addWork(access.current().estimatedBytes());
            return access.apply(command);
        }
    }
}
