package io.balsa.client.internal.partition;

import io.balsa.client.PartitionTask;
import io.balsa.client.internal.assembly.ClientParts;
import io.balsa.client.internal.lock.HeldLock;
import io.balsa.client.internal.lock.LockSpec;
import io.balsa.client.internal.recipe.Campaign;
import io.balsa.client.internal.support.Tenure;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Takes part in the election of each partition that one worker should own. No method waits for a task, so a task that does not
 * stop delays only its own partition. Thread-safe.
 */
final class Share {
    /** Thousands of simultaneous requests would exceed their deadlines, and the next assignment may make them needless. */
    private static final int STARTING_MAX = 128;

    private final ClientParts parts;
    private final WorkerSpec spec;
    private final String worker;
    private final PartitionTask task;
    private final Campaign.Context context;

    // Guarded by this.
    /** A candidate stays here until its task has ended, so that a partition never has two tasks in one worker. */
    private final Map<Integer, Candidate> candidates = new HashMap<>();

    private Set<Integer> wanted = Set.of();
    private Queue<Integer> unrequested = new ArrayDeque<>();
    /** The number of candidates that the servers have not queued yet. */
    private int starting;

    private boolean isClosed;

    /** The election for one partition. Its fields are guarded by the share. */
    private final class Candidate {
        private final Campaign campaign;
        private @Nullable TaskRun run;
        private @Nullable String handoverReason;

        Candidate(int partition) {
            GroupKeys keys = spec.keys();
            LockSpec lock = new LockSpec(keys.lock(partition), spec.ttl(), worker, false, keys.lockPrefix());
            campaign = new Campaign(parts, lock, null, held -> lead(partition, (HeldLock) held), context);
        }

        private void lead(int partition, HeldLock held) throws Exception {
            TaskRun started = new TaskRun(parts.leases(), context.log(), partition, held, spec.grace());
            synchronized (Share.this) {
                if (handoverReason != null) {
                    return;
                }
                run = started;
            }
            try {
                started.run(task);
            } finally {
                synchronized (Share.this) {
                    run = null;
                    if (handoverReason != null) {
                        held.explain(Tenure.Cause.RESIGNED, handoverReason);
                        campaign.withdraw();
                    }
                }
            }
        }

        void handOver(String reason) {
            handoverReason = reason;
            if (run == null) {
                campaign.withdraw();
            } else {
                run.requestStop(reason);
            }
        }
    }

    /** {@code worker} is the name that the locks publish. */
    Share(ClientParts parts, WorkerSpec spec, String worker, PartitionTask task, Campaign.Context context) {
        this.parts = parts;
        this.spec = spec;
        this.worker = worker;
        this.task = Objects.requireNonNull(task, "task is null");
        this.context = context;
    }

    /** Requests these partitions, and hands over all others. The lock history shows each one's {@code reason}. */
    synchronized void assign(Collection<Integer> partitions, IntFunction<String> reason) {
        wanted = Set.copyOf(partitions);
        candidates.forEach((partition, candidate) -> {
            if (candidate.handoverReason == null && !wanted.contains(partition)) {
                candidate.handOver(reason.apply(partition));
            }
        });
        unrequested = new ArrayDeque<>(partitions);
        requestMore();
    }

    private void requestMore() {
        while (starting < STARTING_MAX
                && !unrequested.isEmpty()
                && !isClosed
                && !parts.leases().lifecycle().isClosed()) {
            int partition = unrequested.remove();
            if (!candidates.containsKey(partition)) {
                Candidate candidate = new Candidate(partition);
                candidates.put(partition, candidate);
                starting++;
                var _ = candidate.campaign.started().thenRun(this::started);
                var _ = candidate.campaign.done().thenRun(() -> ended(partition));
            }
        }
    }

    private synchronized void started() {
        starting--;
        requestMore();
    }

    private synchronized void ended(int partition) {
        candidates.remove(partition);
        if (wanted.contains(partition)) {
            unrequested.add(partition);
            requestMore();
        }
    }

    /** Requests no further partition, and returns the elections that have yet to end. */
    synchronized List<Campaign> close() {
        isClosed = true;
        return candidates.values().stream().map(it -> it.campaign).toList();
    }

    /** Returns the partitions whose locks this worker holds for a task, including those that it is handing over. */
    synchronized SortedSet<Integer> owned() {
        SortedSet<Integer> owned = new TreeSet<>();
        candidates.forEach((partition, candidate) -> {
            if (candidate.run != null && candidate.run.lease().isAlive()) {
                owned.add(partition);
            }
        });
        return Collections.unmodifiableSortedSet(owned);
    }

    synchronized boolean isTaskThread(Thread thread) {
        return candidates.values().stream().anyMatch(it -> it.run != null && it.run.isOn(thread));
    }
}
