package io.balsa.kv.machine;

import io.balsa.kv.Key;
import io.balsa.kv.KeyValue;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.LeaseKind;
import io.balsa.kv.Outcome;
import io.balsa.kv.TxnCondition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The reference model of leases and locks for {@link ModelStore}. It scans all keys instead of keeping indexes. */
final class ModelLeases {
    private static final long SLACK_MILLIS = 10;

    /** @param isKeyTtl whether a put with a TTL created the lease */
    private record Lease(long id, long deadline, long ttl, boolean isKeyTtl, ByteBuffer value) {
        Lease until(long newDeadline) {
            return new Lease(id, newDeadline, ttl, isKeyTtl, value);
        }
    }

    private final Map<Key, KeyValue> keys;
    private final TreeMap<Long, Lease> leases = new TreeMap<>();
    private final Map<Key, List<Long>> queues = new HashMap<>();
    private final Map<Long, Key> ownKeys = new HashMap<>();
    private final Set<Long> etcdLeases = new HashSet<>();
    private final Set<Long> steppingDown = new HashSet<>();
    private long lastEtcdId;
    private long now;

    ModelLeases(Map<Key, KeyValue> keys) {
        this.keys = keys;
    }

    private Lease get(long id) {
        return Objects.requireNonNull(leases.get(id));
    }

    int size() {
        return leases.size();
    }

    boolean has(long id) {
        return leases.containsKey(id);
    }

    boolean isAlive(long id) {
        Lease lease = leases.get(id);
        return lease != null && lease.deadline > now;
    }

    boolean isEtcd(long id) {
        return etcdLeases.contains(id);
    }

    long holder(Key lock) {
        return queues.containsKey(lock) ? queues.get(lock).get(0) : 0;
    }

    boolean holds(TxnCondition.OnLock condition) {
        if (!(condition instanceof TxnCondition.QueueValuesAre expected)) {
            return holder(condition.name()) == ((TxnCondition.HolderIs) condition).fence();
        }
        List<Long> queue = queues.getOrDefault(condition.name(), List.of());
        int length = expected.fence() == 0 ? queue.size() : queue.indexOf(expected.fence()) + 1;
        return (length > 0 || expected.fence() == 0)
                && length <= TxnCondition.QueueValuesAre.ENTRIES_MAX
                && queue.subList(0, length).stream()
                        .allMatch(id -> get(id).value.equals(expected.value()));
    }

    @Nullable
    Key lockOf(long lease) {
        return queues.entrySet().stream()
                .filter(queue -> queue.getValue().contains(lease))
                .map(Map.Entry::getKey)
                .findAny()
                .orElse(null);
    }

    /**
     * Counts the keys in {@code among} that count towards the lease's limit, which excludes the key it was created for.
     */
    long attached(long lease, Map<Key, KeyValue> among) {
        return among.values().stream()
                .filter(key -> key.lease() == lease && !Objects.equals(key.key(), ownKeys.get(lease)))
                .count();
    }

    boolean endsWithItsOnlyKey(long lease) {
        return has(lease) && get(lease).isKeyTtl && keysOf(lease).size() == 1;
    }

    void addKeyTtl(long revision, long ttl) {
        ownKeys.put(revision, keysOf(revision).get(0));
        leases.put(revision, new Lease(revision, deadline(ttl), ttl, true, ByteBuffer.allocate(0)));
    }

    /** Removes the leases that were created by a put with a TTL and no longer have a key. */
    void keysHaveChanged() {
        ownKeys.entrySet().removeIf(own -> !keysOf(own.getKey()).contains(own.getValue()));
        leases.values().removeIf(lease -> lease.isKeyTtl && keysOf(lease.id).isEmpty());
    }

    List<Key> keysOf(long lease) {
        return keys.values().stream()
                .filter(key -> key.lease() == lease)
                .map(KeyValue::key)
                .toList();
    }

    private long deadline(long ttl) {
        return now + ttl + SLACK_MILLIS;
    }

    /** @param onRevisionEnd receives the revision of each expiry */
    Outcome apply(LeaseCommand command, long revision, LongConsumer onRevisionEnd) {
        long next = revision + 1;
        if (command instanceof LeaseCommand.Grant grant) {
            leases.put(
                    next,
                    new Lease(next, deadline(grant.ttlMillis()), grant.ttlMillis(), false, ByteBuffer.allocate(0)));
            return new Outcome.Granted(next, next, grant.ttlMillis());
        }
        if (command instanceof LeaseCommand.GrantEtcd grant) {
            return grantEtcd(grant, revision);
        }
        if (command instanceof LeaseCommand.KeepAlive keepAlive) {
            if (!isAlive(keepAlive.lease()) || isEtcd(keepAlive.lease()) != (keepAlive.kind() == LeaseKind.ETCD)) {
                return new Outcome.LeaseNotFound(revision, keepAlive.lease());
            }
            if (steppingDown.contains(keepAlive.lease())) {
                return new Outcome.SteppingDown(revision, keepAlive.lease());
            }
            Lease lease = get(keepAlive.lease());
            long deadline = Math.max(lease.deadline, deadline(lease.ttl + keepAlive.waitMillis()));
            leases.put(lease.id, lease.until(deadline));
            return new Outcome.Granted(revision, lease.id, lease.ttl);
        }
        if (command instanceof LeaseCommand.Revoke end) {
            return has(end.lease()) && isEtcd(end.lease()) == (end.kind() == LeaseKind.ETCD)
                    ? new Outcome.Ended(endTakesRevision(end.lease()) ? next : revision, 1, end(end.lease()))
                    : new Outcome.LeaseNotFound(revision, end.lease());
        }
        if (command instanceof LeaseCommand.Acquire acquire) {
            return acquire(acquire, revision);
        }
        if (command instanceof LeaseCommand.StepDown request) {
            return stepDown(request, revision);
        }
        return elapse(((LeaseCommand.Elapsed) command).millis(), revision, onRevisionEnd);
    }

    private Outcome stepDown(LeaseCommand.StepDown request, long revision) {
        long holder = holder(request.name());
        if (holder == 0 || holder != request.fence()) {
            return new Outcome.FenceLost(revision, holder);
        }
        if (queues.getOrDefault(request.name(), List.of()).stream().skip(1).anyMatch(this::isAlive)) {
            steppingDown.add(holder);
        }
        return steppingDown.contains(holder)
                ? new Outcome.Ended(revision, 0, 0)
                : new Outcome.NoWaiter(revision, holder);
    }

    /** Assumes that no client chooses an ID that revisions will reach. */
    private Outcome grantEtcd(LeaseCommand.GrantEtcd grant, long revision) {
        if (has(grant.id())) {
            return new Outcome.LeaseExists(revision, grant.id());
        }
        lastEtcdId = Math.max(lastEtcdId, (1L << 52) + revision) + 1;
        while (grant.id() == 0 && has(lastEtcdId)) {
            lastEtcdId++;
        }
        long id = grant.id() == 0 ? lastEtcdId : grant.id();
        leases.put(id, new Lease(id, deadline(grant.ttlMillis()), grant.ttlMillis(), false, ByteBuffer.allocate(0)));
        etcdLeases.add(id);
        return new Outcome.Granted(revision, id, grant.ttlMillis());
    }

    private boolean endTakesRevision(long id) {
        return !isEtcd(id) || !keysOf(id).isEmpty();
    }

    private Outcome acquire(LeaseCommand.Acquire acquire, long revision) {
        long holder = holder(acquire.name());
        long ttl = acquire.ttlMillis();
        if (holder != 0 && acquire.waitMillis() == 0) {
            return new Outcome.LockHeld(revision, holder, get(holder).value);
        }
        long id = revision + 1;
        queues.computeIfAbsent(acquire.name(), name -> new ArrayList<>()).add(id);
        long wait = holder == 0 ? 0 : acquire.waitMillis();
        leases.put(id, new Lease(id, deadline(ttl + wait), ttl, false, acquire.value()));
        return holder == 0 ? new Outcome.Granted(id, id, ttl) : new Outcome.Waiting(id, id, ttl);
    }

    private Outcome elapse(int millis, long revision, LongConsumer onRevisionEnd) {
        now += millis;
        long ended = 0;
        long keysEnded = 0;
        long last = revision;
        Optional<Lease> first = firstExpired();
        while (first.isPresent()) {
            boolean takesRevision = endTakesRevision(first.get().id);
            keysEnded += end(first.get().id);
            ended++;
            if (takesRevision) {
                onRevisionEnd.accept(++last);
            }
            first = firstExpired();
        }
        return new Outcome.Ended(last, ended, keysEnded);
    }

    private Optional<Lease> firstExpired() {
        return leases.values().stream()
                .filter(lease -> lease.deadline <= now)
                .min(Comparator.comparingLong(Lease::deadline).thenComparingLong(Lease::id));
    }

    private long end(long id) {
        List<Key> deleted = keysOf(id);
        deleted.forEach(keys::remove);
        leases.remove(id);
        etcdLeases.remove(id);
        for (Map.Entry<Key, List<Long>> queue : List.copyOf(queues.entrySet())) {
            boolean held = queue.getValue().get(0) == id;
            queue.getValue().remove(id);
            if (queue.getValue().isEmpty()) {
                queues.remove(queue.getKey());
            } else if (held && isAlive(queue.getValue().get(0))) {
                Lease promoted = get(queue.getValue().get(0));
                leases.put(promoted.id, promoted.until(Math.min(promoted.deadline, deadline(promoted.ttl))));
            }
        }
        return deleted.size();
    }
}
