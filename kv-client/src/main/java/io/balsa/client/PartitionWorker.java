package io.balsa.client;

import io.balsa.client.internal.partition.GroupMember;
import java.util.Optional;
import java.util.SortedSet;

/** A member of a group that shares {@link Partitions}. Instances are thread-safe, and only {@link #close} waits. */
public final class PartitionWorker implements AutoCloseable {
    private final GroupMember member;

    PartitionWorker(GroupMember member) {
        this.member = member;
    }

    /** {@return the partitions whose locks this worker now holds for a task, including those that it is handing over} */
    public SortedSet<Integer> owned() {
        return member.owned();
    }

    /**
     * Returns why this worker cannot join or get its partitions. The client logs that too, and keeps trying. Besides an outage
     * or a {@link ForbiddenException}, the {@linkplain BalsaException#code code} can be {@code duplicate_worker} if another
     * worker has the name, or {@code partition_count_mismatch} if the group has another number of partitions.
     *
     * @return the latest error, or empty if nothing is failing
     */
    public Optional<BalsaException> lastError() {
        return member.lastError();
    }

    /**
     * Hands all partitions over, and leaves the group. Call it before closing the client, which would interrupt the tasks.
     *
     * <p>It waits for the tasks, but only for a few seconds beyond the {@linkplain Partitions#gracePeriod grace period}, and then
     * for the releases while the servers respond. A task
     * that still runs then keeps its partition until it returns, or the client is closed. An interrupted thread, or a task that
     * calls this method, does not wait.
     */
    @Override
    public void close() {
        member.close();
    }

    /** {@return a human-readable description, whose format may change} */
    @Override
    public String toString() {
        return member.toString();
    }
}
