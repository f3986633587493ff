package io.balsa.clientsim;

import io.balsa.kv.LeaseCommand;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.loop.RaftThread;
import io.balsa.testkit.LocalNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Makes the servers expire leases in simulated time. Their own lease clocks are paused, and the steps that a leader would
 * measure are proposed from here. Runs on the scenario's thread.
 */
final class LeaseTime {
    /** A lease can expire this much too early, which is far less than the third of a TTL that a holder leaves unused. */
    static final int STEP_MILLIS = 1_000;

    private static final long WAIT_MILLIS_MAX = 200;

    private final Map<LocalNode, RaftThread> threads = new HashMap<>();
    private List<LocalNode> running = List.of();
    private CompletableFuture<Object> lastStep = CompletableFuture.completedFuture(true);
    private long proposedMillis;

    /** Takes over the lease clock of a server that has just started. */
    void control(LocalNode node) throws ReflectiveOperationException {
        RaftThread thread = node.raftThread();
        thread.setLeaseClockPaused(true);
        threads.put(node, thread);
    }

    /** Lets time pass only for the cluster of these servers. */
    void runOn(List<LocalNode> servers) {
        running = servers;
    }

    /** Returns the running server that considers itself the leader in the latest term. */
    Optional<LocalNode> leader() {
        return running.stream()
                .filter(node -> node.isRunning() && thread(node).status().isLeader())
                .max((one, other) -> Long.compare(
                        thread(one).status().term(), thread(other).status().term()));
    }

    private RaftThread thread(LocalNode node) {
        return Objects.requireNonNull(threads.get(node));
    }

    long proposedMillis() {
        return proposedMillis;
    }

    /** Skips the step if there is no leader, as the servers do, or if the last one is pending, so that none pile up. */
    void step() {
        leader().filter(leader -> lastStep.isDone()).ifPresent(leader -> {
            lastStep = new CompletableFuture<>();
            thread(leader).write(CommandCodec.encode(new LeaseCommand.Elapsed(STEP_MILLIS)), 5_000, lastStep::complete);
            proposedMillis += STEP_MILLIS;
            lastStep.copy()
                    .completeOnTimeout(false, WAIT_MILLIS_MAX, TimeUnit.MILLISECONDS)
                    .join();
        });
    }
}
