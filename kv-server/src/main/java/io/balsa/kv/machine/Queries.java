package io.balsa.kv.machine;

import io.balsa.kv.Access;
import io.balsa.kv.Holder;
import io.balsa.kv.IdempotencyLookup;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseKind;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.State;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Answers queries from a {@link State} without changing it. Owned by the state machine's thread. */
final class Queries {
    /** A sentinel result for a query that has paused and must be resumed. */
    private static final QueryResult UNFINISHED = new QueryResult.Allowed(-1);

    private final MeteredState state;
    private final Revision revision;
    private final LeaseTable leases;
    private final LockTable locks;
    private final AccessTable access;
    private final VersionRules rules;
    private final Function<Query.EarlierAttempt, IdempotencyLookup> idempotencyLookup;
    private final HistoryQueries history;
    private final KeyCounter counter;
    private final ChangedKeys changedKeys;
    private long sliceWork = Long.MAX_VALUE;

    Queries(
            MeteredState state,
            Revision revision,
            LeaseTable leases,
            LockTable locks,
            AccessTable access,
            VersionRules rules,
            HistoryQueries history,
            ChangedKeys changedKeys,
            Function<Query.EarlierAttempt, IdempotencyLookup> idempotencyLookup) {
        this.state = state;
        this.revision = revision;
        this.leases = leases;
        this.locks = locks;
        this.access = access;
        this.rules = rules;
        this.idempotencyLookup = idempotencyLookup;
        this.history = history;
        this.changedKeys = changedKeys;
        this.counter = new KeyCounter(state);
    }

    /** See {@link KvStateMachine#querySlice}. */
    @Nullable
    QueryResult slice(Query query, long workMax) {
        sliceWork = workMax;
        QueryResult result = execute(query);
        sliceWork = Long.MAX_VALUE;
        if (result.equals(UNFINISHED)) {
            return null;
        }
        if (query.readsHistory()) {
            // A history query runs in slices and saves its progress between them. If its caller loses read permission
            // between two slices, the query ends with a denial, and the saved progress must be discarded here.
            history.abandon();
        }
        return result instanceof QueryResult.Count && query.isScan() && counter.isUnfinished() ? null : result;
    }

    QueryResult execute(Query query) {
        return switch (query) {
            case Query.Get get -> get(get);
            case Query.Page page -> new PageReader(state, page).read(revision.last());
            case Query.Since since -> orUnfinished(changedKeys.read(since, revision.last(), workEnd()));
            case Query.Count count -> count(count);
            case Query.At at -> orUnfinished(history.at(at, workEnd()));
            case Query.Versions versions -> orUnfinished(history.versions(versions, workEnd()));
            case Query.Changes changes -> history.changes(changes, workEnd());
            case Query.History _ -> history.status();
            case Query.RevisionAt(long timeMillis) -> history.revisionAt(timeMillis);
            case Query.TimeOf timeOf -> history.timeOf(timeOf.revision());
            case Query.Lease lease -> findLease(lease);
            case Query.Leases listing -> list(listing, _ -> true);
            case Query.Lock(Key name, int queueMax) ->
                new QueryResult.Lock(revision.last(), locks.find(name, queueMax));
            case Query.Locks listing -> listLocks(listing);
            case Query.QueueEntry entry -> findQueueEntry(entry);
            case Query.Authenticated authenticated -> executeAsCaller(authenticated);
            case Query.CheckPermission _ -> new QueryResult.Allowed(revision.last());
            case Query.AccessSnapshot _ -> accessSnapshot();
            case Query.EarlierAttempt attempt ->
                new QueryResult.EarlierAttempt(revision.last(), idempotencyLookup.apply(attempt));
            case Query.DiscardsHistory check -> discardsHistory(check);
        };
    }

    private static QueryResult orUnfinished(@Nullable QueryResult result) {
        return Objects.requireNonNullElse(result, UNFINISHED);
    }

    private QueryResult get(Query.Get get) {
        byte[] record = state.get(Tables.keyRecord(get.key()));
        return new QueryResult.One(revision.last(), record == null ? null : Tables.keyValue(get.key(), record, true));
    }

    private QueryResult count(Query.Count query) {
        // A long count runs in slices and keeps its progress in the shared counter. A count with a limit of 0 may run
        // between two slices, so it uses a separate counter to leave that progress intact.
        return (query.isScan() ? counter : new KeyCounter(state)).count(query, revision.last(), sliceWork);
    }

    private long workEnd() {
        return state.work() + Math.min(sliceWork, Long.MAX_VALUE - state.work());
    }

    private QueryResult findLease(Query.Lease query) {
        StoredLease lease = query.port() == LeaseKind.ETCD
                ? leases.findAlive(query.id(), LeaseKind.ETCD)
                : leases.findAlive(query.id());
        return lease == null
                ? new QueryResult.Lease(revision.last(), 0, 0, 0)
                : new QueryResult.Lease(
                        revision.last(),
                        lease.ttlMillis(),
                        leases.remainingMillis(lease),
                        lease.totalKeys(),
                        query.withKeys() ? leases.keysOf(lease) : List.of());
    }

    private QueryResult list(Query.Leases query, Predicate<StoredLease> visible) {
        List<StoredLease> found = leases.list(query.after(), query.limit() + 1, query.port() == LeaseKind.ETCD);
        List<QueryResult.Leases.Item> items = found.stream()
                .limit(query.limit())
                .filter(lease -> !leases.isExpired(lease) && query.port().finds(lease.kind()) && visible.test(lease))
                .map(this::item)
                .toList();
        return new QueryResult.Leases(
                revision.last(),
                items,
                found.size() > query.limit() ? found.get(query.limit() - 1).id() : 0);
    }

    private QueryResult.Leases.Item item(StoredLease lease) {
        StoredLease.QueueEntry queueEntry = lease.queueEntry();
        return new QueryResult.Leases.Item(
                lease.id(),
                lease.ttlMillis(),
                leases.remainingMillis(lease),
                lease.totalKeys(),
                lease.owner(),
                queueEntry == null ? null : queueEntry.name(),
                queueEntry != null && queueEntry.previous() != 0);
    }

    private QueryResult listLocks(Query.Locks query) {
        Key after = query.after();
        List<Key> names = new ArrayList<>();
        scan(
                state,
                Tables.locksFrom(after == null ? query.range().start() : after.toBytes()),
                Tables.locksTo(query.range().end()),
                false,
                0,
                (record, none) -> {
                    Key name = Tables.key(record);
                    if (after == null || !name.equals(after)) {
                        names.add(name);
                    }
                    return names.size() <= query.limit();
                });
        boolean more = names.size() > query.limit();
        List<Holder> holders = new ArrayList<>();
        for (Key name : more ? names.subList(0, query.limit()) : names) {
            Holder holder = locks.find(name, query.queueMax());
            if (holder != null) {
                holders.add(holder);
            }
        }
        return new QueryResult.Locks(revision.last(), holders, more ? names.get(query.limit() - 1) : null);
    }

    private QueryResult findQueueEntry(Query.QueueEntry query) {
        StoredLease lease = leases.findAlive(query.lease());
        StoredLease.QueueEntry queueEntry = lease == null ? null : lease.queueEntry();
        return lease == null || queueEntry == null
                ? new QueryResult.QueueEntry(revision.last(), query.lease(), 0, 0, null)
                : new QueryResult.QueueEntry(
                        revision.last(),
                        query.lease(),
                        lease.ttlMillis(),
                        lease.deadline() - leases.now(),
                        locks.find(queueEntry.name(), 0));
    }

    private QueryResult executeAsCaller(Query.Authenticated authenticated) {
        Access accessSnapshot = access.current();
        if (accessSnapshot.isAuthEnabled()) {
            String user = accessSnapshot.userOf(authenticated.caller());
            Authorizer authorizer = user == null ? null : new Authorizer(accessSnapshot, user, leases, rules);
            if (authorizer == null || !authorizer.permits(authenticated.query())) {
                return new QueryResult.Denied(revision.last(), user != null);
            }
            if (authenticated.query() instanceof Query.Leases listing) {
                return list(listing, authorizer::maySeeLease);
            }
        }
        return execute(authenticated.query());
    }

    private QueryResult accessSnapshot() {
        state.addWork(access.current().estimatedBytes());
        return new QueryResult.AccessSnapshot(revision.last(), access.current());
    }

    private QueryResult discardsHistory(Query.DiscardsHistory query) {
        long limit = HistoryCost.limit(history.bytesMax());
        boolean discards = history.isEnabled() && HistoryCost.exceedsLimit(state, query.command(), limit);
        return new QueryResult.DiscardsHistory(revision.last(), discards, limit);
    }

    /** Like {@link State#scanHeads}, but treats a range whose end is not after its start as empty. */
    static void scan(
            State state, byte[] start, byte @Nullable [] end, boolean reverse, int headBytes, State.Visitor visitor) {
        if (end == null || Arrays.compareUnsigned(start, end) < 0) {
            state.scanHeads(start, end, reverse, headBytes, visitor);
        }
    }
}
