package io.balsa.peer.forward;

import io.balsa.node.Gathering;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.PeerLink;
import io.balsa.node.Refusal;
import io.balsa.node.StallGuard;
import io.balsa.node.Timeouts;
import io.balsa.node.Uncertainty;
import io.balsa.raft.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Forwards each request to the current leader. A request is retried only if it is certain that it was not applied, or
 * if it renews leases. No timer runs while there are no requests.
 */
final class Forwarder {
    private static final long RETRY_MILLIS = 10;
    /**
     * Limits retries to about a second. If no leader is reachable for that long, the client is better off at another
     * server.
     */
    private static final int RETRIES_MAX = 100;

    final Node node;
    final BooleanSupplier hasResultMemory;
    private final ScheduledExecutorService thread;
    private final StallGuard guard;
    private final Function<NodeId, @Nullable PeerLink> links;
    private final Gathering<Call<?>> submissions = new Gathering<>(this::queue);
    private volatile boolean closed;

    // Guarded by this.
    private List<Call<?>> submitted = new ArrayList<>();
    private final Set<Delayed> delayed = new HashSet<>();

    // Owned by the Raft thread.
    private final Map<PeerLink, Session> sessions = new HashMap<>();
    private boolean tickScheduled;

    Forwarder(
            Node node,
            ScheduledExecutorService thread,
            StallGuard guard,
            Function<NodeId, @Nullable PeerLink> links,
            BooleanSupplier hasResultMemory) {
        this.node = node;
        this.thread = thread;
        this.guard = guard;
        this.links = links;
        this.hasResultMemory = hasResultMemory;
    }

    /** Starts the call. Callable from any thread; on the leader it runs without a thread handoff. */
    void start(Call<?> call, long timeoutMillis) {
        if (node.status().isLeader() || guard.rejectsRequests()) {
            runLocally(call, timeoutMillis);
        } else {
            submit(call);
        }
    }

    /** Queues the call for routing on the Raft thread. Callable from any thread. */
    void submit(Call<?> call) {
        call.trackWith(guard);
        submissions.add(call);
    }

    /** Runs {@code calls}, and queues what they submit together, so that they share a frame. */
    void submitTogether(Runnable calls) {
        submissions.gather(calls);
    }

    private void queue(List<Call<?>> batch) {
        synchronized (this) {
            if (!closed) {
                if (!submitted.isEmpty() && submitted.getFirst().isCompleted()) {
                    submitted.removeIf(Call::isCompleted); // They have timed out, and no budget covers their memory.
                }
                if (submitted.isEmpty()) {
                    thread.execute(this::route);
                }
                submitted.addAll(batch);
                return;
            }
        }
        batch.forEach(call -> call.reject(Refusal.STOPPING, node.status()));
    }

    private synchronized List<Call<?>> takeSubmitted() {
        List<Call<?>> calls = submitted;
        submitted = new ArrayList<>();
        return calls;
    }

    private void route() {
        List<Call<?>> calls = takeSubmitted();
        calls.removeIf(call -> !call.start());
        NodeStatus status = node.status();
        NodeId leader = status.leader();
        if (leader == null || leader.equals(status.id())) {
            // During an election, the node holds writes until there is a leader.
            calls.forEach(call -> runLocally(call, call.remainingMillis()));
            return;
        }
        PeerLink link = links.apply(leader);
        if (link == null) {
            calls.forEach(this::retry);
            return;
        }
        Session session = sessions.computeIfAbsent(link, opened -> new Session(this, leader, opened));
        calls.forEach(session::add);
        session.flush();
        scheduleTick();
    }

    private <R> void runLocally(Call<R> call, long timeoutMillis) {
        call.runOn(node, timeoutMillis, result -> {
            if (call.refusal(result) == Refusal.NOT_LEADER) {
                retry(call);
            } else if (call.isInterrupted(result)
                    && call.isRepeatable()
                    && node.status().leader() != null) {
                // Without a successor, this server has lost its quorum, and the client is better off at another one.
                repeat(call);
            } else {
                call.complete(result);
            }
        });
    }

    /** Retries a {@linkplain Call#isRepeatable repeatable} call whose attempt may have taken effect. */
    void repeat(Call<?> call) {
        call.isUncertain = true;
        retry(call);
    }

    /**
     * Retries the call after a delay, or rejects it once it is out of time or attempts. A call that waits for a lock is
     * always rejected, so that its client retries it: a new leader may not yet have applied the command that put the
     * client in the lock's queue. Callable from any thread.
     */
    void retry(Call<?> call) {
        if (call.kind == Call.LOCK_WAIT || ++call.retries > RETRIES_MAX || call.remainingMillis() <= RETRY_MILLIS) {
            call.reject(Refusal.NO_LEADER, node.status());
        } else {
            call.trackWith(guard);
            after(RETRY_MILLIS, () -> submit(call));
        }
    }

    /** Runs {@code task} once: after the delay, or as soon as the forwarder is closed. Callable from any thread. */
    void after(long millis, Runnable task) {
        synchronized (this) {
            if (!closed) {
                Delayed later = new Delayed(task);
                delayed.add(later);
                var _ = thread.schedule(later, millis, TimeUnit.MILLISECONDS);
                return;
            }
        }
        task.run();
    }

    private final class Delayed implements Runnable {
        private final Runnable task;

        Delayed(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            synchronized (Forwarder.this) {
                if (!delayed.remove(this)) {
                    return;
                }
            }
            task.run();
        }
    }

    private void scheduleTick() {
        if (!tickScheduled) {
            tickScheduled = true;
            var _ = thread.schedule(this::tick, Timeouts.TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void tick() {
        tickScheduled = false;
        NodeStatus status = node.status();
        sessions.values().removeIf(session -> !session.tick(status));
        if (!sessions.values().stream().allMatch(Session::isIdle)) {
            scheduleTick();
        }
    }

    boolean isClosed() {
        return closed;
    }

    synchronized void close() {
        closed = true;
        List<Delayed> due = List.copyOf(delayed);
        thread.execute(() -> {
            due.forEach(Delayed::run);
            sessions.values().forEach(session -> session.close(Uncertainty.STOPPED, node.status()));
        });
    }
}
