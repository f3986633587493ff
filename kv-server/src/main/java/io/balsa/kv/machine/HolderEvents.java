package io.balsa.kv.machine;

import io.balsa.kv.HolderListener;
import io.balsa.kv.LeaseEnd;
import io.balsa.kv.ReleaseReason;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Informs the {@link HolderListener}, without affecting the state. Owned by the state machine's thread. */
final class HolderEvents {
    /** The waiters that had expired when they reached the head of their queue, until they are removed. */
    private final Set<Long> passedOver = new TreeSet<>();

    private HolderListener listener = HolderListener.NONE;

    void setListener(HolderListener newListener) {
        listener = newListener;
    }

    void reload() {
        passedOver.clear();
        listener.replaced();
    }

    /** Reports that a lease is now the first in its lock's queue. */
    void reachedHead(StoredLease lease, boolean holds) {
        if (holds) {
            StoredLease.QueueEntry entry = Objects.requireNonNull(lease.queueEntry());
            listener.acquired(entry.name(), lease.id(), entry.value(), lease.owner());
        } else {
            passedOver.add(lease.id());
        }
    }

    void askedToStepDown(StoredLease holder, String user) {
        StoredLease.QueueEntry entry = Objects.requireNonNull(holder.queueEntry());
        listener.askedToStepDown(entry.name(), holder.id(), entry.value(), holder.owner(), user);
    }

    void ended(
            StoredLease lease,
            LeaseEnd.Reason reason,
            @Nullable String endedBy,
            @Nullable String askedBy,
            @Nullable ReleaseReason reported) {
        StoredLease.QueueEntry entry = lease.queueEntry();
        ByteBuffer holderValue =
                entry != null && entry.previous() == 0 && !passedOver.remove(lease.id()) ? entry.value() : null;
        listener.ended(new LeaseEnd(
                lease.id(),
                lease.owner(),
                entry == null ? null : entry.name(),
                holderValue,
                reason,
                endedBy,
                askedBy,
                reported));
    }
}
