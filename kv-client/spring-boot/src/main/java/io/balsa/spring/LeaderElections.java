package io.balsa.spring;

import io.balsa.client.Held;
import io.balsa.spring.internal.election.Candidacies;
import io.balsa.spring.internal.election.Term;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Phaser;
import java.util.function.Consumer;
import org.springframework.context.SmartLifecycle;

/**
 * The elections in which this application instance takes part. The starter provides this bean, which is thread-safe.
 *
 * <p>The instance joins its elections in the last lifecycle phase, without waiting for the cluster. It leaves them in
 * the first phase of shutdown, while the client and all other beans are still available.
 */
public final class LeaderElections implements SmartLifecycle {
    private final Candidacies candidacies;

    LeaderElections(Candidacies candidacies) {
        this.candidacies = candidacies;
    }

    /**
     * Joins an election, now or when the application starts. Joining it again has no effect. The elections of
     * {@link LeaderOnly} methods are joined automatically, while one of their schedules is active.
     *
     * @param election the name of the election
     * @throws IllegalArgumentException if the name is blank
     */
    public void join(String election) {
        candidacies.join(election);
    }

    /**
     * Checks whether this instance leads the default election. See {@link #isLeader(String)}.
     *
     * @return whether this instance is the leader
     * @throws IllegalStateException if there is no default election, or this instance has not joined it
     */
    public boolean isLeader() {
        return isLeader(candidacies.defaultName());
    }

    /**
     * Checks whether this instance leads an election, without sending a request. Leadership can end at any time, so use
     * {@link #runIfLeader} to act on it.
     *
     * @param election the name of the election
     * @return whether this instance is the leader
     * @throws IllegalStateException if this instance has not joined the election
     */
    public boolean isLeader(String election) {
        return candidacies.isLeader(election);
    }

    /**
     * Runs a task on the calling thread if this instance is the leader. As with a {@link LeaderOnly} method, the thread
     * is interrupted if leadership is lost, and shutdown waits for the task.
     *
     * @param election the name of the election
     * @param task receives the leadership, which provides the fencing token and must not be closed
     * @return whether the task was run
     * @throws IllegalStateException if this instance has not joined the election
     */
    public boolean runIfLeader(String election, Consumer<Held> task) {
        Objects.requireNonNull(task, "task is null");
        return candidacies.run(election, () -> {
            Term.Run run = Term.currentRun().orElseThrow();
            try {
                task.accept(LeaderContext.held());
            } finally {
                if (run.isInterrupted()) {
                    run.warnInterrupted("task of election '" + election + "'", null);
                }
            }
        });
    }

    @Override
    public void start() {
        candidacies.start();
    }

    @Override
    public void stop() {
        // In a ForkJoinPool, join() would run other tasks on this thread.
        CompletableFuture<Void> left = candidacies.leaveAll();
        Phaser done = new Phaser(1);
        var _ = left.whenComplete((result, failure) -> done.arrive());
        done.awaitAdvance(0);
        left.getNow(null); // Throws if it failed.
    }

    @Override
    public void stop(Runnable callback) {
        var _ = candidacies.leaveAll().whenComplete((result, failure) -> callback.run());
    }

    @Override
    public boolean isRunning() {
        return candidacies.isRunning();
    }
}
