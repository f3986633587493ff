package io.balsa.client;

import io.balsa.client.internal.recipe.Campaign;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A candidate in a leader election. At most one candidate is the leader at a time. See {@link Held} for the behavior
 * during pauses and network partitions.
 *
 * <pre>{@code
 * LeaderElection election = client.elect("scheduler", "10.0.0.7:8080", held -> {
 *     while (held.isAlive()) {
 *         runDueJobs(held);
 *     }
 * });
 * }</pre>
 *
 * <p>The candidate resigns only after {@link Leadership#lead} has returned or thrown, and then rejoins at the end of
 * the queue. However the leadership ends, {@code held.isAlive()} returns false and the task is interrupted. It must
 * stop promptly, or it may overlap with the next leader. Closing the client also closes its elections. To replace a
 * leader that hangs, add a {@link HealthCheck}. To move the leadership from another process, use
 * {@link DistributedLock#requestStepDown}.
 */
public final class LeaderElection implements AutoCloseable {
    private final DistributedLock lock;
    private final Campaign campaign;

    LeaderElection(DistributedLock lock, Campaign campaign) {
        this.lock = lock;
        this.campaign = campaign;
    }

    /** {@return whether this candidate is the leader, based on the local clock and without sending a request} */
    public boolean isLeader() {
        return campaign.isLeader();
    }

    /**
     * Returns the reason why the servers reject this candidate, such as a {@link ForbiddenException}. A rejected
     * candidate retries every second. An outage does not count as a rejection.
     *
     * @return the error, or empty if the candidate is not being rejected
     */
    public Optional<BalsaException> rejection() {
        return campaign.rejection();
    }

    /**
     * Returns the error that keeps this candidate out of the queue: an outage, a TLS failure or a {@link #rejection}.
     * The candidate keeps retrying, and logs a warning about every 30 seconds. A candidate that is already queued or
     * leading may notice an outage only after two thirds of the TTL. A queued one keeps its position meanwhile.
     *
     * @return the latest error, or empty if there has been none since the servers last confirmed the candidacy
     */
    public Optional<BalsaException> lastError() {
        return campaign.lastError();
    }

    /** {@return the reason why the {@link HealthCheck} keeps this candidate out of the election, if it does} */
    public Optional<String> checkFailure() {
        return campaign.checkFailure();
    }

    /**
     * Ends this candidate's leadership, if it is the leader, without waiting. The lock counts as
     * {@linkplain Held#lost lost} and is no longer renewed, and the task is interrupted. When the task returns, the
     * candidate releases the lock and rejoins at the end of the queue. If the task does not return, the lock expires
     * with its TTL.
     *
     * @param reason the reason for the loss, for {@link Held#lost}, observers and the lock history
     */
    public void stepDown(String reason) {
        campaign.stepDown(Objects.requireNonNull(reason, "reason is null"));
    }

    /**
     * Reads the current leader of this election from a server.
     *
     * @param options overrides of the client's defaults for this call
     * @return the leader, or empty if there is none
     * @throws NotAppliedException if the request fails
     */
    public Optional<Holder> leader(CallOption... options) {
        return lock.holder(options);
    }

    /**
     * Asynchronous version of {@link #leader(CallOption...)}.
     *
     * @param options overrides of the client's defaults for this call
     * @return a future that completes with the leader, or empty if there is none
     */
    public CompletableFuture<Optional<Holder>> leaderAsync(CallOption... options) {
        return lock.holderAsync(options);
    }

    /**
     * Reports the current leader, and then each change of leader. See {@link DistributedLock#onChange}.
     *
     * @param listener receives the leader, or empty if there is none; it may block
     * @return the watch, which the caller must close
     * @throws NotAppliedException if the client is closed
     */
    public Watch onChange(Consumer<Optional<Holder>> listener) {
        return lock.onChange(listener);
    }

    /**
     * Leaves the election. If this candidate is the leader, {@code held.isAlive()} turns false and its task is
     * interrupted. This method waits for the task to finish, and then resigns. Until then the lock is renewed, so the
     * task can still make fenced writes once it has cleared the interrupt. It then waits for the servers to release the
     * lock or the place in the queue, but no longer than {@link BalsaClient#close} would. An interrupted thread does not
     * wait, and a task that calls this method is neither interrupted nor awaited.
     */
    @Override
    public void close() {
        campaign.close();
    }
}
