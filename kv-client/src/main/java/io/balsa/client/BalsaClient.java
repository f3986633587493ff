package io.balsa.client;

import io.balsa.client.internal.net.Endpoint;
import io.balsa.client.internal.protocol.Operation;
import io.balsa.client.internal.protocol.Precondition;
import io.balsa.client.internal.protocol.RequestTarget;
import io.balsa.client.internal.support.Utf8;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A client of one Balsa cluster. Thread-safe; one for a program is enough.
 *
 * <pre>{@code
 * try (BalsaClient client = BalsaClient.connect("http://127.0.0.1:8081", "http://127.0.0.1:8082")) {
 *     long revision = client.put("greeting", "hello").modRevision();
 *     client.compareAndSet("greeting", "hello again", revision);
 *     client.get("greeting").ifPresent(found -> System.out.println(found.valueText()));
 * }
 * }</pre>
 *
 * <p>Each call exists in a form that waits and one that answers with a {@link CompletableFuture}. Both end within their
 * deadline, with a result or a {@link BalsaException} (the waiting form throws it, the future completes with it):
 *
 * <ul>
 *   <li>{@link NotAppliedException}: no effect, now or later; {@link PreconditionFailedException} when a condition did
 *       not hold, {@link UnauthenticatedException} or {@link ForbiddenException} when this client may not do it; reads
 *       that fail end with it too.
 *   <li>{@link UnknownOutcomeException}: a write that may have been applied, or may yet be.
 * </ul>
 *
 * <p>What may be repeated safely is repeated until the deadline (see the package's description). Work that is attached to
 * a future runs on the client's few threads: it must not block, and must not call the waiting forms. A waiting call whose
 * thread is interrupted ends at once, with the interrupt flag set.
 */
public final class BalsaClient implements AutoCloseable {
    // Justification: the facade has one short method per overload, and no logic.
    final Calls calls;

    BalsaClient(Calls calls) {
        this.calls = calls;
    }

    /** A client with the defaults; each endpoint looks like {@code http://host:port}, or {@code https://host:port}. Asks nothing of them yet. */
    public static BalsaClient connect(String... endpoints) {
        return builder().endpoints(endpoints).build();
    }

    public static ClientBuilder builder() {
        return new ClientBuilder();
    }

    /** The key's value and history; empty when it does not exist. */
    public Optional<KeyValue> get(String key, CallOption... options) {
        return get(Key.of(key), options);
    }

    public Optional<KeyValue> get(Key key, CallOption... options) {
        return calls.await(KeyCalls.get(key, calls.options(options)));
    }

    public CompletableFuture<Optional<KeyValue>> getAsync(String key, CallOption... options) {
        return getAsync(Key.of(key), options);
    }

    public CompletableFuture<Optional<KeyValue>> getAsync(Key key, CallOption... options) {
        return calls.start(KeyCalls.get(key, calls.options(options)));
    }

    /**
     * The key's value and history now, for who has read it before. If it has not changed since, the answer is {@code known} itself, and its
     * value does not travel again. Otherwise as {@link #get}.
     *
     * <pre>{@code
     * Optional<KeyValue> now = client.refresh(known);
     * if (now.isPresent() && now.get() != known) {
     *     reload(now.get());
     * }
     * }</pre>
     *
     * @param known with its value: not from a list {@link ListQuery#withoutValues}
     */
    public Optional<KeyValue> refresh(KeyValue known, CallOption... options) {
        return calls.await(KeyCalls.refresh(known, calls.options(options)));
    }

    public CompletableFuture<Optional<KeyValue>> refreshAsync(KeyValue known, CallOption... options) {
        return calls.start(KeyCalls.refresh(known, calls.options(options)));
    }

    /** Sets the key to the value, whether or not it existed. */
    public PutResult put(String key, String value, CallOption... options) {
        return calls.await(putCall("put", Key.of(key), utf8(value), Precondition.NONE, options));
    }

    public PutResult put(Key key, byte[] value, CallOption... options) {
        return calls.await(putCall("put", key, copy(value), Precondition.NONE, options));
    }

    public PutResult put(String key, byte[] value, CallOption... options) {
        return put(Key.of(key), value, options);
    }

    public PutResult put(Key key, String value, CallOption... options) {
        return calls.await(putCall("put", key, utf8(value), Precondition.NONE, options));
    }

    public CompletableFuture<PutResult> putAsync(String key, String value, CallOption... options) {
        return calls.start(putCall("put", Key.of(key), utf8(value), Precondition.NONE, options));
    }

    public CompletableFuture<PutResult> putAsync(Key key, byte[] value, CallOption... options) {
        return calls.start(putCall("put", key, copy(value), Precondition.NONE, options));
    }

    public CompletableFuture<PutResult> putAsync(String key, byte[] value, CallOption... options) {
        return putAsync(Key.of(key), value, options);
    }

    public CompletableFuture<PutResult> putAsync(Key key, String value, CallOption... options) {
        return calls.start(putCall("put", key, utf8(value), Precondition.NONE, options));
    }

    /** Sets the key only if it does not exist; else {@link PreconditionFailedException}. */
    public PutResult create(String key, String value, CallOption... options) {
        return calls.await(putCall("create", Key.of(key), utf8(value), Precondition.ABSENT, options));
    }

    public PutResult create(Key key, byte[] value, CallOption... options) {
        return calls.await(putCall("create", key, copy(value), Precondition.ABSENT, options));
    }

    public PutResult create(String key, byte[] value, CallOption... options) {
        return create(Key.of(key), value, options);
    }

    public PutResult create(Key key, String value, CallOption... options) {
        return calls.await(putCall("create", key, utf8(value), Precondition.ABSENT, options));
    }

    public CompletableFuture<PutResult> createAsync(String key, String value, CallOption... options) {
        return calls.start(putCall("create", Key.of(key), utf8(value), Precondition.ABSENT, options));
    }

    public CompletableFuture<PutResult> createAsync(Key key, byte[] value, CallOption... options) {
        return calls.start(putCall("create", key, copy(value), Precondition.ABSENT, options));
    }

    public CompletableFuture<PutResult> createAsync(String key, byte[] value, CallOption... options) {
        return createAsync(Key.of(key), value, options);
    }

    public CompletableFuture<PutResult> createAsync(Key key, String value, CallOption... options) {
        return calls.start(putCall("create", key, utf8(value), Precondition.ABSENT, options));
    }

    /** Sets the key only if it exists; else {@link PreconditionFailedException}. */
    public PutResult update(String key, String value, CallOption... options) {
        return calls.await(putCall("update", Key.of(key), utf8(value), Precondition.PRESENT, options));
    }

    public PutResult update(Key key, byte[] value, CallOption... options) {
        return calls.await(putCall("update", key, copy(value), Precondition.PRESENT, options));
    }

    public PutResult update(String key, byte[] value, CallOption... options) {
        return update(Key.of(key), value, options);
    }

    public PutResult update(Key key, String value, CallOption... options) {
        return calls.await(putCall("update", key, utf8(value), Precondition.PRESENT, options));
    }

    public CompletableFuture<PutResult> updateAsync(String key, String value, CallOption... options) {
        return calls.start(putCall("update", Key.of(key), utf8(value), Precondition.PRESENT, options));
    }

    public CompletableFuture<PutResult> updateAsync(Key key, byte[] value, CallOption... options) {
        return calls.start(putCall("update", key, copy(value), Precondition.PRESENT, options));
    }

    public CompletableFuture<PutResult> updateAsync(String key, byte[] value, CallOption... options) {
        return updateAsync(Key.of(key), value, options);
    }

    public CompletableFuture<PutResult> updateAsync(Key key, String value, CallOption... options) {
        return calls.start(putCall("update", key, utf8(value), Precondition.PRESENT, options));
    }

    /** Sets the key only if its {@code modRevision} is this one; else {@link PreconditionFailedException}. */
    public PutResult compareAndSet(String key, String value, long modRevision, CallOption... options) {
        return calls.await(putCall("compareAndSet", Key.of(key), utf8(value), Precondition.at(modRevision), options));
    }

    public PutResult compareAndSet(Key key, byte[] value, long modRevision, CallOption... options) {
        return calls.await(putCall("compareAndSet", key, copy(value), Precondition.at(modRevision), options));
    }

    public PutResult compareAndSet(String key, byte[] value, long modRevision, CallOption... options) {
        return compareAndSet(Key.of(key), value, modRevision, options);
    }

    public PutResult compareAndSet(Key key, String value, long modRevision, CallOption... options) {
        return calls.await(putCall("compareAndSet", key, utf8(value), Precondition.at(modRevision), options));
    }

    public CompletableFuture<PutResult> compareAndSetAsync(
            String key, String value, long modRevision, CallOption... options) {
        return calls.start(putCall("compareAndSet", Key.of(key), utf8(value), Precondition.at(modRevision), options));
    }

    public CompletableFuture<PutResult> compareAndSetAsync(
            Key key, byte[] value, long modRevision, CallOption... options) {
        return calls.start(putCall("compareAndSet", key, copy(value), Precondition.at(modRevision), options));
    }

    public CompletableFuture<PutResult> compareAndSetAsync(
            String key, byte[] value, long modRevision, CallOption... options) {
        return compareAndSetAsync(Key.of(key), value, modRevision, options);
    }

    public CompletableFuture<PutResult> compareAndSetAsync(
            Key key, String value, long modRevision, CallOption... options) {
        return calls.start(putCall("compareAndSet", key, utf8(value), Precondition.at(modRevision), options));
    }

    /** Deletes the key; false when it did not exist. */
    public boolean delete(String key, CallOption... options) {
        return delete(Key.of(key), options);
    }

    public boolean delete(Key key, CallOption... options) {
        return calls.await(deleteCall("delete", key, Precondition.NONE, options));
    }

    public CompletableFuture<Boolean> deleteAsync(String key, CallOption... options) {
        return deleteAsync(Key.of(key), options);
    }

    public CompletableFuture<Boolean> deleteAsync(Key key, CallOption... options) {
        return calls.start(deleteCall("delete", key, Precondition.NONE, options));
    }

    /** Deletes the key only if its {@code modRevision} is this one; else {@link PreconditionFailedException}. */
    public void deleteIf(String key, long modRevision, CallOption... options) {
        deleteIf(Key.of(key), modRevision, options);
    }

    public void deleteIf(Key key, long modRevision, CallOption... options) {
        calls.await(deleteCall("deleteIf", key, Precondition.at(modRevision), options));
    }

    public CompletableFuture<Boolean> deleteIfAsync(String key, long modRevision, CallOption... options) {
        return deleteIfAsync(Key.of(key), modRevision, options);
    }

    public CompletableFuture<Boolean> deleteIfAsync(Key key, long modRevision, CallOption... options) {
        return calls.start(deleteCall("deleteIf", key, Precondition.at(modRevision), options));
    }

    /**
     * Deletes every key with this prefix, in one step that either happens or does not, and answers how many there were.
     * The servers refuse ({@code too_large}) when there are more than one step may delete.
     *
     * @throws IllegalArgumentException when the prefix is empty: that would delete everything
     */
    public long deletePrefix(String prefix, CallOption... options) {
        return deletePrefix(prefix(prefix), options);
    }

    public long deletePrefix(Key prefix, CallOption... options) {
        return calls.await(KeyCalls.deletePrefix(prefix, calls.options(options)));
    }

    public CompletableFuture<Long> deletePrefixAsync(String prefix, CallOption... options) {
        return deletePrefixAsync(prefix(prefix), options);
    }

    public CompletableFuture<Long> deletePrefixAsync(Key prefix, CallOption... options) {
        return calls.start(KeyCalls.deletePrefix(prefix, calls.options(options)));
    }

    /**
     * Does a transaction, once, whatever happens: it goes under an {@code Idempotency-Key} and is repeated after an unknown
     * outcome until the deadline. That a condition did not hold is no failure, see {@link TxnResult#succeeded}.
     */
    public TxnResult commit(Txn txn, CallOption... options) {
        return calls.await(TxnCalls.commit(txn, calls.options(options)));
    }

    public CompletableFuture<TxnResult> commitAsync(Txn txn, CallOption... options) {
        return calls.start(TxnCalls.commit(txn, calls.options(options)));
    }

    /**
     * Creates a key of its own for the value: {@code prefix} and the revision in 20 digits, so the keys of one prefix are in the
     * order of their appends. Done once, like {@link #commit}.
     */
    public AppendResult append(String prefix, String value, CallOption... options) {
        return calls.await(TxnCalls.append(prefix(prefix), utf8(value), calls.options(options)));
    }

    public AppendResult append(Key prefix, byte[] value, CallOption... options) {
        return calls.await(TxnCalls.append(prefix, copy(value), calls.options(options)));
    }

    public AppendResult append(String prefix, byte[] value, CallOption... options) {
        return append(prefix(prefix), value, options);
    }

    public AppendResult append(Key prefix, String value, CallOption... options) {
        return calls.await(TxnCalls.append(prefix, utf8(value), calls.options(options)));
    }

    public CompletableFuture<AppendResult> appendAsync(String prefix, String value, CallOption... options) {
        return calls.start(TxnCalls.append(prefix(prefix), utf8(value), calls.options(options)));
    }

    public CompletableFuture<AppendResult> appendAsync(Key prefix, byte[] value, CallOption... options) {
        return calls.start(TxnCalls.append(prefix, copy(value), calls.options(options)));
    }

    public CompletableFuture<AppendResult> appendAsync(String prefix, byte[] value, CallOption... options) {
        return appendAsync(prefix(prefix), value, options);
    }

    public CompletableFuture<AppendResult> appendAsync(Key prefix, String value, CallOption... options) {
        return calls.start(TxnCalls.append(prefix, utf8(value), calls.options(options)));
    }

    /** One page; {@link Page#cursor} leads to the next. */
    public Page listPage(ListQuery query, CallOption... options) {
        return calls.await(KeyCalls.page(query, calls.options(options)));
    }

    public CompletableFuture<Page> listPageAsync(ListQuery query, CallOption... options) {
        return calls.start(KeyCalls.page(query, calls.options(options)));
    }

    /**
     * Every item, fetched a page at a time as the stream is read; each page is a call of its own with its own deadline.
     * Keys that change meanwhile may be seen in their old or new state; a key that exists all the time is seen once.
     */
    public Stream<KeyValue> list(ListQuery query, CallOption... options) {
        return Stream.iterate(
                        listPage(query, options),
                        page -> page != null,
                        page -> page.more() ? listPage(query.from(page.cursor()), options) : null)
                .flatMap(page -> page.items().stream());
    }

    /** How many keys the query's prefix or range holds; its other parts do not matter here. */
    public KeyCount count(ListQuery query, CallOption... options) {
        return calls.await(KeyCalls.count(query, calls.options(options)));
    }

    public CompletableFuture<KeyCount> countAsync(ListQuery query, CallOption... options) {
        return calls.start(KeyCalls.count(query, calls.options(options)));
    }

    /** The number that is kept under this key. Asks nothing yet. */
    public Counter counter(String key) {
        return counter(Key.of(key));
    }

    public Counter counter(Key key) {
        return new Counter(this, key);
    }

    /** Keys whose values are objects, as {@code codec} reads and writes them. Asks nothing yet. */
    public <T> TypedKeys<T> typed(Codec<T> codec) {
        return new TypedKeys<>(this, codec);
    }

    /**
     * Tells the listener of each change of these keys: in the order of their revisions, each once, and a revision always whole.
     *
     * <p>It goes on until {@link Watch#close}, or that of this client. Whatever ends a connection, it goes on at another server where it
     * was. What can no longer be told is never passed over in silence: see {@link WatchListener#reset}.
     *
     * <p>The watch sees every write made after this method returns. To that end it waits until a server has started the watch, unless {@link
     * Watched#from} gives the starting point. It returns earlier if all servers have failed, the client's deadline has passed, the thread is
     * interrupted, or it is the client's I/O or timer thread. The watch then starts in the background, with {@code reset(0)}.
     *
     * <pre>{@code
     * Watch watch = client.watch(Watched.prefix("app/"), changes -> System.out.println(changes));
     * }</pre>
     */
    public Watch watch(Watched what, WatchListener listener) {
        Duration wait = calls.mustNotBlock() ? Duration.ZERO : calls.options().deadline();
        return calls.watches().openAndWait(what, listener, wait);
    }

    /** Like {@link #watch}, without blocking: the future completes when that would return. Cancelling it closes the watch. */
    public CompletableFuture<Watch> watchAsync(Watched what, WatchListener listener) {
        return calls.watches().openAsync(what, listener, calls.options().deadline());
    }

    /**
     * A copy in memory of all keys with this prefix, which follows the store until it is closed. It is there when this returns; if no server
     * gives it within the deadline, {@link NotAppliedException}.
     */
    public CachedPrefix cached(String prefix, CallOption... options) {
        return calls.await("cached", () -> cachedAsync(prefix, options));
    }

    public CachedPrefix cached(Key prefix, CallOption... options) {
        return calls.await("cached", () -> cachedAsync(prefix, options));
    }

    public CompletableFuture<CachedPrefix> cachedAsync(String prefix, CallOption... options) {
        return cachedAsync(Watched.prefix(prefix), options);
    }

    public CompletableFuture<CachedPrefix> cachedAsync(Key prefix, CallOption... options) {
        return cachedAsync(Watched.prefix(prefix), options);
    }

    private CompletableFuture<CachedPrefix> cachedAsync(Watched prefix, CallOption... options) {
        return CachedPrefix.open(calls.watches(), prefix, calls.options(options).deadline());
    }

    /**
     * Makes a lease and keeps it alive until it is closed, for keys that end with it: {@link CallOption#lease}. It is there within half of
     * its ttl, or not at all.
     *
     * @param ttl from 1 s to 365 days: how long the keys outlive this program if it is killed. It may be cut off from the servers for two
     *     thirds of that
     */
    public Lease lease(Duration ttl, CallOption... options) {
        return calls.leases().grant(ttl, calls.options(options));
    }

    public CompletableFuture<Lease> leaseAsync(Duration ttl, CallOption... options) {
        return calls.leases().grantAsync(ttl, calls.options(options));
    }

    /** Keeps alive a lease that exists, whoever made it; {@link NotAppliedException} with {@code lease_not_found} if it is over. */
    public Lease keepAlive(long lease, CallOption... options) {
        return calls.leases().adopt(lease, calls.options(options));
    }

    public CompletableFuture<Lease> keepAliveAsync(long lease, CallOption... options) {
        return calls.leases().adoptAsync(lease, calls.options(options));
    }

    /** What the servers know of a lease; {@code lease_not_found} if it is over. */
    public LeaseInfo leaseInfo(long lease, CallOption... options) {
        return calls.await(LeaseCalls.info(lease, calls.options(options)));
    }

    public CompletableFuture<LeaseInfo> leaseInfoAsync(long lease, CallOption... options) {
        return calls.start(LeaseCalls.info(lease, calls.options(options)));
    }

    /**
     * Returns a page of up to 1,000 leases, including those of locks and of keys with a ttl. Only operators see other users' leases.
     *
     * @param cursor null for the first page, then {@link LeasePage#cursor} until that is null
     */
    public LeasePage listLeases(@Nullable String cursor, CallOption... options) {
        return calls.await(LeaseCalls.list(cursor, calls.options(options)));
    }

    public CompletableFuture<LeasePage> listLeasesAsync(@Nullable String cursor, CallOption... options) {
        return calls.start(LeaseCalls.list(cursor, calls.options(options)));
    }

    /** Ends a lease, whoever made it, and answers how many keys ended with it; {@code lease_not_found} if it was over. */
    public long endLease(long lease, CallOption... options) {
        return calls.await(LeaseCalls.end(lease, calls.options(options)));
    }

    public CompletableFuture<Long> endLeaseAsync(long lease, CallOption... options) {
        return calls.start(LeaseCalls.end(lease, calls.options(options)));
    }

    /** The lock of this name. Asks nothing yet. */
    public DistributedLock lock(String name) {
        return new DistributedLock(
                calls, Key.of(Objects.requireNonNull(name, "name is null")).toString());
    }

    /** The locks that are held whose names begin with {@code prefix}, by name; the first 1,000 of them. */
    public List<Holder> locks(String prefix, CallOption... options) {
        return calls.await(LockCalls.holders(prefix, calls.options(options)));
    }

    public CompletableFuture<List<Holder>> locksAsync(String prefix, CallOption... options) {
        return calls.start(LockCalls.holders(prefix, calls.options(options)));
    }

    /** Returns a distributed semaphore. All its users must give the same number of permits. Sends no request. */
    public Semaphore semaphore(String name, int permits) {
        return new Semaphore(calls, name, permits);
    }

    /** Where {@code parties} wait for each other, at most 100. Asks nothing yet. */
    public Barrier barrier(String name, int parties) {
        return new Barrier(calls, name, parties);
    }

    /**
     * Makes this program a candidate for leadership, until the election is closed.
     *
     * @param name of the election, which is the lock of that name
     * @param value what the others see of this program when it leads, like its address
     * @param work runs while it leads
     */
    public LeaderElection elect(String name, String value, Leadership work) {
        return lock(name).value(value).elect(work);
    }

    /** The members of the cluster and who leads it, as one of the servers sees it. */
    public ClusterStatus cluster(CallOption... options) {
        return calls.await(MemberCalls.cluster(calls.options(options)));
    }

    public CompletableFuture<ClusterStatus> clusterAsync(CallOption... options) {
        return calls.start(MemberCalls.cluster(calls.options(options)));
    }

    /** The last {@code limit} elections, at most 1,000, as the servers that can be reached remember them. */
    public Elections elections(int limit, CallOption... options) {
        return calls.await(ElectionCalls.last(limit, calls.options(options)));
    }

    public CompletableFuture<Elections> electionsAsync(int limit, CallOption... options) {
        return calls.start(ElectionCalls.last(limit, calls.options(options)));
    }

    /** One term's election, with its votes; a term that nobody remembers fails with {@code not_found}. */
    public Elections election(long term, CallOption... options) {
        return calls.await(ElectionCalls.of(term, calls.options(options)));
    }

    public CompletableFuture<Elections> electionAsync(long term, CallOption... options) {
        return calls.start(ElectionCalls.of(term, calls.options(options)));
    }

    /**
     * What one server says of itself. Asks no other, so a server that is down takes the whole deadline.
     *
     * @param endpoint {@code http://host:port} or {@code https://host:port}; need not be among the client's own
     */
    public ServerStatus status(String endpoint, CallOption... options) {
        return calls.awaitFrom(Endpoint.parse(endpoint), MemberCalls.status(calls.options(options)));
    }

    public CompletableFuture<ServerStatus> statusAsync(String endpoint, CallOption... options) {
        return calls.startFrom(Endpoint.parse(endpoint), MemberCalls.status(calls.options(options)));
    }

    /**
     * Takes a server in, as a learner that is promoted once it has caught up. The leader dials it first and refuses ({@code
     * member_unusable}) when it is not there, not empty, or of another cluster.
     */
    public ClusterStatus addMember(NewMember member, CallOption... options) {
        return calls.await(MemberCalls.add(member, calls.options(options)));
    }

    public CompletableFuture<ClusterStatus> addMemberAsync(NewMember member, CallOption... options) {
        return calls.start(MemberCalls.add(member, calls.options(options)));
    }

    /** The same with each part of {@link NewMember} by itself. */
    public ClusterStatus addMember(
            String id, String raftAddress, boolean promote, @Nullable Long revision, CallOption... options) {
        return addMember(new NewMember(id, raftAddress, promote, revision), options);
    }

    /** Lets a server go; refused ({@code quorum_at_risk}) when too few voters that live would be left. */
    public ClusterStatus removeMember(String id, @Nullable Long revision, CallOption... options) {
        return calls.await(MemberCalls.remove(id, revision, calls.options(options)));
    }

    public CompletableFuture<ClusterStatus> removeMemberAsync(
            String id, @Nullable Long revision, CallOption... options) {
        return calls.start(MemberCalls.remove(id, revision, calls.options(options)));
    }

    /** Makes a learner a voter; refused ({@code not_caught_up}) while it lacks too much. */
    public ClusterStatus promoteMember(String id, @Nullable Long revision, CallOption... options) {
        return calls.await(MemberCalls.promote(id, revision, calls.options(options)));
    }

    public CompletableFuture<ClusterStatus> promoteMemberAsync(
            String id, @Nullable Long revision, CallOption... options) {
        return calls.start(MemberCalls.promote(id, revision, calls.options(options)));
    }

    /**
     * Hands leadership over, and answers who leads then.
     *
     * @param target null: whoever has caught up best
     */
    public String transferLeadership(@Nullable String target, CallOption... options) {
        return calls.await(MemberCalls.transfer(target, calls.options(options)));
    }

    public CompletableFuture<String> transferLeadershipAsync(@Nullable String target, CallOption... options) {
        return calls.start(MemberCalls.transfer(target, calls.options(options)));
    }

    /**
     * Writes a backup of everything to {@code out}, from any server; {@code balsa restore} makes a new cluster of it. Whatever was
     * acknowledged before the call is in it. Blocks until it is whole, and fails if it is cut off: use nothing of it then.
     *
     * @return how many bytes it has
     * @throws IOException when {@code out} fails
     */
    public long backup(OutputStream out) throws IOException, InterruptedException {
        Operation<?> operation = Operation.read("backup", RequestTarget.path("/v1/snapshot"), reply -> "");
        Calls.Call<?> call = new Calls.Call<>(operation, calls.options(), List.of());
        return calls.download(call, Objects.requireNonNull(out, "out is null"));
    }

    /** Who may do what. Asks nothing yet. */
    public Access access() {
        return new Access(calls);
    }

    /**
     * Ends all calls, waits, watches and elections, and frees threads and connections. Waiting and later calls fail with {@code closed}.
     * Leases, locks and permits that are still held are reported as lost, and expire with their ttl.
     *
     * <p>Waits for queue entries and closed leases to be removed from the servers, even if the thread is interrupted: for at most a fifth of
     * the client's deadline, within 1 to 5 s.
     */
    @Override
    public void close() {
        calls.close();
    }

    private Calls.Call<PutResult> putCall(
            String verb, Key key, byte[] body, Precondition condition, CallOption... given) {
        return KeyCalls.put(verb, key, body, condition, calls.options(given));
    }

    private Calls.Call<Boolean> deleteCall(String verb, Key key, Precondition condition, CallOption... given) {
        return KeyCalls.delete(verb, key, condition, calls.options(given));
    }

    private static Key prefix(String prefix) {
        return Key.of(Objects.requireNonNull(prefix, "prefix is null"));
    }

    private static byte[] utf8(String value) {
        return Utf8.encode(Objects.requireNonNull(value, "value is null"), "value");
    }

    private static byte[] copy(byte[] value) {
        return Objects.requireNonNull(value, "value is null").clone();
    }
}
