package io.balsa.client;

import io.balsa.client.internal.lock.HeldLock;
import io.balsa.client.internal.protocol.Lifetime;
import io.balsa.client.internal.protocol.TxnComparison;
import io.balsa.client.internal.protocol.TxnRequest;
import io.balsa.client.internal.protocol.TxnStep;
import io.balsa.client.internal.routing.Cluster;
import io.balsa.client.internal.support.Utf8;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * An atomic transaction. If all conditions are true, the {@link #then} operations are executed; otherwise the
 * {@link #otherwise} operations are. Each operation sees the effects of the previous ones. Transactions are immutable,
 * and each modifier returns a copy.
 *
 * <pre>{@code
 * import static io.balsa.client.Txn.*;
 *
 * TxnResult moved = client.commit(when(modRevision("from", 57), absent("to"))
 *         .then(put("to", "treasure"), delete("from"), increment("moves", 1))
 *         .otherwise(get("from"), get("to")));
 * }</pre>
 *
 * <p>Each branch can write a key at most once.
 */
public final class Txn {
    final TxnRequest request;

    /** The clusters that have granted the locks in the conditions. */
    final List<Cluster> grantors;

    private Txn(TxnRequest request, List<Cluster> grantors) {
        this.request = request;
        this.grantors = grantors;
    }

    /**
     * Starts building a transaction. Without conditions, the {@link #then} branch is always executed.
     *
     * @param conditions the conditions that must all be true
     * @return a transaction without operations
     */
    public static Txn when(TxnCondition... conditions) {
        List<TxnComparison> all = new ArrayList<>(Objects.requireNonNull(conditions, "conditions is null").length);
        List<Cluster> grantors = new ArrayList<>();
        for (TxnCondition condition : conditions) {
            all.add(condition.comparison);
            if (condition.grantor != null) {
                grantors.add(condition.grantor);
            }
        }
        return new Txn(new TxnRequest(all, List.of(), List.of()), grantors);
    }

    /**
     * Appends operations to the branch that is executed if all conditions are true.
     *
     * @param operations the operations to append
     * @return the modified copy
     */
    public Txn then(TxnOperation... operations) {
        return new Txn(
                new TxnRequest(request.conditions(), joined(request.then(), operations), request.otherwise()),
                grantors);
    }

    /**
     * Appends operations to the branch that is executed if any condition is false.
     *
     * @param operations the operations to append
     * @return the modified copy
     */
    public Txn otherwise(TxnOperation... operations) {
        return new Txn(
                new TxnRequest(request.conditions(), request.then(), joined(request.otherwise(), operations)),
                grantors);
    }

    private static List<TxnStep> joined(List<TxnStep> first, TxnOperation... more) {
        List<TxnStep> all = new ArrayList<>(first);
        for (TxnOperation operation : Objects.requireNonNull(more, "operations is null")) {
            all.add(operation.step);
        }
        return all;
    }

    /**
     * Tests whether a key exists.
     *
     * @param key the key
     * @return the condition
     */
    public static TxnCondition present(String key) {
        return present(Key.of(key));
    }

    /**
     * Tests whether a key exists.
     *
     * @param key the key
     * @return the condition
     */
    public static TxnCondition present(Key key) {
        return new TxnCondition(TxnComparison.exists(key, true));
    }

    /**
     * Tests whether a key is missing.
     *
     * @param key the key
     * @return the condition
     */
    public static TxnCondition absent(String key) {
        return absent(Key.of(key));
    }

    /**
     * Tests whether a key is missing.
     *
     * @param key the key
     * @return the condition
     */
    public static TxnCondition absent(Key key) {
        return new TxnCondition(TxnComparison.exists(key, false));
    }

    /**
     * Tests whether a key was last modified at the given revision.
     *
     * @param key the key
     * @param revision the expected revision, or 0 for a missing key
     * @return the condition
     * @throws IllegalArgumentException if the revision is negative
     */
    public static TxnCondition modRevision(String key, long revision) {
        return modRevision(Key.of(key), revision);
    }

    /**
     * Tests whether a key was last modified at the given revision.
     *
     * @param key the key
     * @param revision the expected revision, or 0 for a missing key
     * @return the condition
     * @throws IllegalArgumentException if the revision is negative
     */
    public static TxnCondition modRevision(Key key, long revision) {
        return new TxnCondition(TxnComparison.number(key, "modRevision", revision));
    }

    /**
     * Tests whether a key was created at the given revision and has not been deleted since.
     *
     * @param key the key
     * @param revision the expected revision, or 0 for a missing key
     * @return the condition
     * @throws IllegalArgumentException if the revision is negative
     */
    public static TxnCondition createRevision(String key, long revision) {
        return createRevision(Key.of(key), revision);
    }

    /**
     * Tests whether a key was created at the given revision and has not been deleted since.
     *
     * @param key the key
     * @param revision the expected revision, or 0 for a missing key
     * @return the condition
     * @throws IllegalArgumentException if the revision is negative
     */
    public static TxnCondition createRevision(Key key, long revision) {
        return new TxnCondition(TxnComparison.number(key, "createRevision", revision));
    }

    /**
     * Tests whether a key has the given version.
     *
     * @param key the key
     * @param version the expected {@link KeyValue#version}, or 0 for a missing key
     * @return the condition
     * @throws IllegalArgumentException if the version is negative
     */
    public static TxnCondition version(String key, long version) {
        return version(Key.of(key), version);
    }

    /**
     * Tests whether a key has the given version.
     *
     * @param key the key
     * @param version the expected {@link KeyValue#version}, or 0 for a missing key
     * @return the condition
     * @throws IllegalArgumentException if the version is negative
     */
    public static TxnCondition version(Key key, long version) {
        return new TxnCondition(TxnComparison.number(key, "version", version));
    }

    /**
     * Tests whether a key exists and has the given value.
     *
     * @param key the key
     * @param value the value
     * @return the condition
     */
    public static TxnCondition value(String key, String value) {
        return new TxnCondition(TxnComparison.value(Key.of(key), text(value)));
    }

    /**
     * Tests whether a key exists and has the given value.
     *
     * @param key the key
     * @param value the value
     * @return the condition
     */
    public static TxnCondition value(Key key, byte[] value) {
        return new TxnCondition(TxnComparison.value(key, copy(value)));
    }

    /**
     * Tests whether a key exists and has the given value.
     *
     * @param key the key
     * @param value the value
     * @return the condition
     */
    public static TxnCondition value(String key, byte[] value) {
        return value(Key.of(key), value);
    }

    /**
     * Tests whether a key exists and has the given value.
     *
     * @param key the key
     * @param value the value
     * @return the condition
     */
    public static TxnCondition value(Key key, String value) {
        return new TxnCondition(TxnComparison.value(key, text(value)));
    }

    /**
     * Tests whether a lock is still held. A transaction with several such conditions is fenced by several locks. If the
     * cluster that granted the lock was replaced, the transaction fails with the code {@code lease_not_found}.
     *
     * @param lock the lock, or the leadership of an election
     * @return the condition
     */
    public static TxnCondition held(Held lock) {
        TxnCondition byToken = held(Objects.requireNonNull(lock, "lock is null").name(), lock.fence());
        return lock instanceof HeldLock own
                ? new TxnCondition(byToken.comparison, own.lease().grantor())
                : byToken;
    }

    /**
     * Tests whether a lock is held with the given fencing token.
     *
     * @param lock the name of the lock
     * @param fence the holder's fencing token
     * @return the condition
     * @throws IllegalArgumentException if the token is less than 1
     */
    public static TxnCondition held(String lock, long fence) {
        return new TxnCondition(TxnComparison.holder(lock, Lifetime.checked(fence)));
    }

    /**
     * Tests whether nobody holds a lock.
     *
     * @param lock the name of the lock
     * @return the condition
     */
    public static TxnCondition free(String lock) {
        return new TxnCondition(TxnComparison.holder(lock, 0));
    }

    /**
     * Tests the number of keys that begin with a prefix, as in {@code count("queue/", 100).less()}. The servers count at
     * most one key more than {@code keys}, which is subject to the limit of 10,000 keys in all prefixes of a transaction.
     *
     * @param prefix the prefix, which must not be empty
     * @param keys the expected number
     * @return the condition
     * @throws IllegalArgumentException if the number is negative
     */
    public static TxnCondition count(String prefix, long keys) {
        return new TxnCondition(TxnComparison.count(prefix, keys));
    }

    /**
     * Creates or overwrites a key.
     *
     * @param key the key
     * @param value the value
     * @return the operation, whose result is available from {@link TxnResult#put}
     */
    public static TxnOperation put(String key, String value) {
        return new TxnOperation(TxnStep.put(Key.of(key), text(value), null));
    }

    /**
     * Creates or overwrites a key.
     *
     * @param key the key
     * @param value the value
     * @return the operation, whose result is available from {@link TxnResult#put}
     */
    public static TxnOperation put(Key key, byte[] value) {
        return new TxnOperation(TxnStep.put(key, copy(value), null));
    }

    /**
     * Creates or overwrites a key.
     *
     * @param key the key
     * @param value the value
     * @return the operation, whose result is available from {@link TxnResult#put}
     */
    public static TxnOperation put(String key, byte[] value) {
        return put(Key.of(key), value);
    }

    /**
     * Creates or overwrites a key.
     *
     * @param key the key
     * @param value the value
     * @return the operation, whose result is available from {@link TxnResult#put}
     */
    public static TxnOperation put(Key key, String value) {
        return new TxnOperation(TxnStep.put(key, text(value), null));
    }

    /**
     * Writes a key and attaches it to a lease. If the lease is lost or closed, the whole transaction is rejected.
     *
     * @param key the key
     * @param value the value
     * @param lease the lease
     * @return the operation
     */
    public static TxnOperation put(String key, String value, Lease lease) {
        return new TxnOperation(TxnStep.put(Key.of(key), text(value), Lifetime.of(lease)));
    }

    /**
     * Writes a key and attaches it to a lease.
     *
     * @param key the key
     * @param value the value
     * @param lease the lease
     * @return the operation
     * @see #put(String, String, Lease)
     */
    public static TxnOperation put(Key key, byte[] value, Lease lease) {
        return new TxnOperation(TxnStep.put(key, copy(value), Lifetime.of(lease)));
    }

    /**
     * Writes a key and attaches it to a lease.
     *
     * @param key the key
     * @param value the value
     * @param lease the lease
     * @return the operation
     * @see #put(String, String, Lease)
     */
    public static TxnOperation put(String key, byte[] value, Lease lease) {
        return put(Key.of(key), value, lease);
    }

    /**
     * Writes a key and attaches it to a lease that is renewed elsewhere.
     *
     * @param key the key
     * @param value the value
     * @param lease the lease ID
     * @return the operation
     */
    public static TxnOperation put(Key key, byte[] value, long lease) {
        return new TxnOperation(TxnStep.put(key, copy(value), Lifetime.of(lease)));
    }

    /**
     * Writes a key and attaches it to a lease that is renewed elsewhere.
     *
     * @param key the key
     * @param value the value
     * @param lease the lease ID
     * @return the operation
     */
    public static TxnOperation put(String key, String value, long lease) {
        return new TxnOperation(TxnStep.put(Key.of(key), text(value), Lifetime.of(lease)));
    }

    /**
     * Changes the value of an existing key and keeps its lease or TTL. If the key does not exist, the whole transaction
     * is rejected with a {@link PreconditionFailedException}. The operation also counts as a read of the old value.
     *
     * @param key the key
     * @param value the value
     * @return the operation, whose result is available from {@link TxnResult#put}
     * @see CallOption#keepLease
     */
    public static TxnOperation putKeepingLease(String key, String value) {
        return new TxnOperation(TxnStep.put(Key.of(key), text(value), Lifetime.KEPT));
    }

    /**
     * Changes the value of an existing key and keeps its lease or TTL.
     *
     * @param key the key
     * @param value the value
     * @return the operation
     * @see #putKeepingLease(String, String)
     */
    public static TxnOperation putKeepingLease(Key key, byte[] value) {
        return new TxnOperation(TxnStep.put(key, copy(value), Lifetime.KEPT));
    }

    /**
     * Creates a sequential key: the prefix, followed by the transaction's revision. A branch can append to each prefix once.
     *
     * @param prefix the prefix, which must not be empty
     * @param value the value
     * @return the operation, whose result is available from {@link TxnResult#appended}
     */
    public static TxnOperation append(String prefix, String value) {
        return new TxnOperation(TxnStep.append(Key.of(prefix), text(value), null));
    }

    /**
     * Creates a sequential key that expires. Only one append of a branch can have a TTL.
     *
     * @param prefix the prefix, which must not be empty
     * @param value the value
     * @param ttl the time to live, from 1 second to 365 days
     * @return the operation, whose result is available from {@link TxnResult#appended}
     */
    public static TxnOperation append(String prefix, String value, Duration ttl) {
        return new TxnOperation(TxnStep.append(Key.of(prefix), text(value), Lifetime.ttl(ttl)));
    }

    /**
     * Creates a sequential key and attaches it to a lease. If the lease is lost or closed, the whole transaction is rejected.
     *
     * @param prefix the prefix, which must not be empty
     * @param value the value
     * @param lease the lease
     * @return the operation, whose result is available from {@link TxnResult#appended}
     */
    public static TxnOperation append(String prefix, String value, Lease lease) {
        return new TxnOperation(TxnStep.append(Key.of(prefix), text(value), Lifetime.of(lease)));
    }

    /**
     * Creates a sequential key: the prefix, followed by the transaction's revision. A branch can append to each prefix once.
     *
     * @param prefix the prefix, which must not be empty
     * @param value the value
     * @return the operation, whose result is available from {@link TxnResult#appended}
     */
    public static TxnOperation append(String prefix, byte[] value) {
        return new TxnOperation(TxnStep.append(Key.of(prefix), copy(value), null));
    }

    /**
     * Creates a sequential key that expires. Only one append of a branch can have a TTL.
     *
     * @param prefix the prefix, which must not be empty
     * @param value the value
     * @param ttl the time to live, from 1 second to 365 days
     * @return the operation, whose result is available from {@link TxnResult#appended}
     */
    public static TxnOperation append(String prefix, byte[] value, Duration ttl) {
        return new TxnOperation(TxnStep.append(Key.of(prefix), copy(value), Lifetime.ttl(ttl)));
    }

    /**
     * Creates a sequential key and attaches it to a lease. If the lease is lost or closed, the whole transaction is rejected.
     *
     * @param prefix the prefix, which must not be empty
     * @param value the value
     * @param lease the lease
     * @return the operation, whose result is available from {@link TxnResult#appended}
     */
    public static TxnOperation append(String prefix, byte[] value, Lease lease) {
        return new TxnOperation(TxnStep.append(Key.of(prefix), copy(value), Lifetime.of(lease)));
    }

    /**
     * Deletes a key.
     *
     * @param key the key
     * @return the operation, whose result is available from {@link TxnResult#deleted}
     */
    public static TxnOperation delete(String key) {
        return delete(Key.of(key));
    }

    /**
     * Deletes a key.
     *
     * @param key the key
     * @return the operation, whose result is available from {@link TxnResult#deleted}
     */
    public static TxnOperation delete(Key key) {
        return new TxnOperation(TxnStep.of(TxnStep.Kind.DELETE, key));
    }

    /**
     * Reads a key.
     *
     * @param key the key
     * @return the operation, whose result is available from {@link TxnResult#get}
     */
    public static TxnOperation get(String key) {
        return get(Key.of(key));
    }

    /**
     * Reads a key.
     *
     * @param key the key
     * @return the operation, whose result is available from {@link TxnResult#get}
     */
    public static TxnOperation get(Key key) {
        return new TxnOperation(TxnStep.of(TxnStep.Kind.GET, key));
    }

    /**
     * Adds to a number that is stored as decimal text. A missing key counts as 0. If the value or the sum is not a
     * 64-bit integer, the whole transaction is rejected with the code {@code not_a_number}.
     *
     * @param key the key
     * @param by the amount to add, which may be negative
     * @return the operation, whose result is available from {@link TxnResult#number}
     */
    public static TxnOperation increment(String key, long by) {
        return increment(Key.of(key), by);
    }

    /**
     * Adds to a number that is stored as decimal text.
     *
     * @param key the key
     * @param by the amount to add, which may be negative
     * @return the operation, whose result is available from {@link TxnResult#number}
     * @see #increment(String, long)
     */
    public static TxnOperation increment(Key key, long by) {
        return new TxnOperation(TxnStep.increment(key, by));
    }

    /**
     * Reads the keys that begin with a prefix. All prefixes of a transaction can match at most 10,000 keys together.
     *
     * @param prefix the prefix, which must not be empty
     * @param limit the most keys to return, or 0 for all
     * @return the operation, whose result is available from {@link TxnResult#list}
     * @throws IllegalArgumentException if the limit is negative
     */
    public static TxnOperation list(String prefix, int limit) {
        return new TxnOperation(TxnStep.list(Key.of(prefix), limit));
    }

    /**
     * Deletes the keys that begin with a prefix. The same branch cannot also write one of them.
     *
     * @param prefix the prefix, which must not be empty
     * @return the operation, whose result is available from {@link TxnResult#deletedKeys}
     */
    public static TxnOperation deletePrefix(String prefix) {
        return new TxnOperation(TxnStep.of(TxnStep.Kind.DELETE_PREFIX, Key.of(prefix)));
    }

    private static byte[] text(String value) {
        return Utf8.encode(Objects.requireNonNull(value, "value is null"), "value");
    }

    private static byte[] copy(byte[] value) {
        return Objects.requireNonNull(value, "value is null").clone();
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return "when " + request.conditions() + " then " + request.then() + " otherwise " + request.otherwise();
    }
}
