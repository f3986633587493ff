package io.balsa.kv.machine;

import io.balsa.kv.Command;
import io.balsa.kv.Key;
import io.balsa.kv.KeyRange;
import io.balsa.kv.LeaseCommand;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Grants permits to the claims in the queues of locks (ADR 52). A permit is an ordinary leased key: the lock's name, a slash
 * and a zero-padded number. Its value is the limit. Owned by the state machine's thread.
 *
 * <p>Grants are the last steps of a log entry, and have its last revision. After them, every claim at the head of a queue has
 * expired or must wait for a permit to end.
 */
final class Permits {
    /** The most keys of other names that one count skips. */
    private static final int FOREIGN_KEYS_MAX = 1_000;

    private enum Verdict {
        GRANT,
        WAIT,
        /** The claim leaves the queue without a permit, because it might otherwise block the queue forever. */
        DISMISS
    }

    private final MeteredState state;
    private final KeyTable keys;
    private final LeaseTable leases;
    private final LockTable locks;
    private final Revision revision;
    private final PendingSteps pending;
    private final DueClaims due;

    Permits(
            MeteredState state,
            KeyTable keys,
            LeaseTable leases,
            LockTable locks,
            Revision revision,
            PendingSteps pending,
            DueClaims due) {
        this.state = state;
        this.keys = keys;
        this.leases = leases;
        this.locks = locks;
        this.revision = revision;
        this.pending = pending;
        this.due = due;
    }

    /** Returns the lock of the key that starts at {@code from}, or null if the key does not have the form of a permit. */
    static @Nullable Key lockOf(byte[] bytes, int from) {
        int slash = bytes.length - Command.Append.DIGITS - 1;
        if (slash <= from
                || slash - from > LeaseCommand.LOCK_BYTES_MAX
                || bytes[slash] != '/'
                || bytes[slash + 1] != '0') {
            return null;
        }
        for (int at = slash + 2; at < bytes.length; at++) {
            if (bytes[at] < '0' || bytes[at] > '9') {
                return null;
            }
        }
        return Key.wrap(Arrays.copyOfRange(bytes, from, slash));
    }

    /** Creates this new lease with a permit, unless the claim must queue. Returns whether it did. */
    boolean grantImmediately(LeaseCommand.Acquire claim, StoredLease lease) {
        long holder = locks.holder(claim.name());
        boolean isTurn = holder == 0
                || (claim.permits() == LeaseCommand.PERMITS_UNLIMITED && locks.haveValue(holder, 0, claim.value()));
        if (!isTurn || decide(claim.name(), claim.permits(), lease) != Verdict.GRANT) {
            return false;
        }
        leases.add(lease);
        grant(claim.name(), claim.permits(), lease.id());
        return true;
    }

    /** Returns whether a writer's claim of a free lock needs no wait. */
    boolean hasNoPermits(Key lock) {
        return count(lock, LeaseCommand.PERMITS_NONE) == Verdict.GRANT;
    }

    /** Queues the examination of the next due claim, once the log entry has no other steps left. */
    void queueNextStep() {
        if (pending.isEmpty()) {
            Key lock = due.poll();
            if (lock == null) {
                due.clear();
            } else {
                pending.forEach(List.of(lock), this::examine);
            }
        }
    }

    /** Removes at most one claim from the queue, which makes the lock due again. */
    private void examine(Key lock) {
        boolean isUnreported = due.takeUnreported(lock);
        long holder = locks.holder(lock);
        StoredLease first = holder == 0 ? null : leases.findAlive(holder);
        if (first != null && first.isClaim()) {
            if (settle(lock, first)) {
                return;
            }
            if (isUnreported) {
                locks.reportHolder(first, revision.last());
            }
        }
        StoredLease sharer = locks.findSharer(lock);
        if (sharer != null) {
            var _ = settle(lock, sharer);
        }
    }

    /** Decides a claim whose turn has come, and returns whether it has left the queue. */
    private boolean settle(Key lock, StoredLease claim) {
        int permits = Objects.requireNonNull(claim.queueEntry()).permits();
        Verdict verdict = decide(lock, permits, claim);
        if (verdict == Verdict.WAIT) {
            return false;
        }
        if (verdict == Verdict.GRANT && permits == LeaseCommand.PERMITS_NONE) {
            locks.makeHolder(claim);
            return false;
        }
        locks.leave(claim, revision.last());
        leases.update(claim, claim.withQueueEntry(null));
        if (verdict == Verdict.GRANT) {
            grant(lock, permits, claim.id());
        }
        return true;
    }

    private void grant(Key lock, int permits, long lease) {
        keys.create(LeaseCommand.permitKey(lock, lease), value(permits), lease);
    }

    private static ByteBuffer value(int permits) {
        return ByteBuffer.wrap(String.valueOf(Math.max(1, permits)).getBytes(StandardCharsets.US_ASCII));
    }

    private Verdict decide(Key lock, int permits, StoredLease claim) {
        Verdict verdict = permits == LeaseCommand.PERMITS_UNLIMITED ? Verdict.GRANT : count(lock, permits);
        if (verdict != Verdict.GRANT || permits == LeaseCommand.PERMITS_NONE) {
            return verdict;
        }
        // A revision cannot change a key twice.
        Key key = LeaseCommand.permitKey(lock, claim.id());
        return claim.keys() > 0 || due.wasRemoved(key) || keys.findMetadata(key) != null ? Verdict.DISMISS : verdict;
    }

    /** Dismisses a claim whose limit differs from that of the oldest permit. */
    private Verdict count(Key lock, int permits) {
        KeyRange range =
                KeyRange.ofPrefix(Arrays.copyOf(LeaseCommand.permitKey(lock, 0).sharedBytes(), lock.length() + 2));
        List<byte[]> taken = new ArrayList<>();
        int[] foreign = {0};
        int enough = Math.max(1, permits);
        Queries.scan(state, Tables.keysFrom(range.start()), Tables.keysTo(range.end()), false, 0, (record, _) -> {
            if (Objects.equals(lock, lockOf(record, 1))) {
                taken.add(record);
            } else {
                foreign[0]++;
            }
            return taken.size() < enough && foreign[0] <= FOREIGN_KEYS_MAX;
        });
        if (foreign[0] > FOREIGN_KEYS_MAX
                || (permits > 0 && !taken.isEmpty() && !hasLimit(taken.getFirst(), permits))) {
            return Verdict.DISMISS;
        }
        return taken.size() < enough ? Verdict.GRANT : Verdict.WAIT;
    }

    private boolean hasLimit(byte[] keyRecord, int permits) {
        byte[] record = Objects.requireNonNull(state.get(keyRecord));
        return Tables.keyValue(Tables.key(keyRecord), record, true).value().equals(value(permits));
    }
}
