package io.balsa.node.loop;

import io.balsa.kv.Access;
import io.balsa.kv.Query;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.ChangeResult;
import io.balsa.node.Consistency;
import io.balsa.node.CorruptStoreException;
import io.balsa.node.Gathering;
import io.balsa.node.LockWait;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.OptionalRead;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.Snapshots;
import io.balsa.node.StallGuard;
import io.balsa.node.Timeouts;
import io.balsa.node.WriteRequest;
import io.balsa.node.WriteResult;
import io.balsa.node.write.LeaseHold;
import io.balsa.raft.Envelope;
import io.balsa.raft.Membership;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.Message;
import io.balsa.raft.NodeId;
import io.balsa.raft.SnapshotChunk;
import io.balsa.raft.SnapshotTransferId;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link RaftLoop} on the only thread that may access Raft and the state machine. An iteration (turn) runs
 * whenever inputs arrive, and at each tick that the {@link Ticker} does not sleep through. Other threads submit inputs through a bounded inbox.
 *
 * <p>The thread is an event loop that also serves sockets. It gets control after every blocking write, so that the
 * next turn sees what has arrived, and before one that would delay responses.
 *
 * <p>After a violated invariant or a disk failure, the loop's state cannot be trusted. The loop stops, and
 * {@code onFailure} is called to halt the server.
 */
public final class RaftThread implements Node, Snapshots.Outcomes {
    private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(Timeouts.TICK_MILLIS);

    /** How long a request to start a leadership transfer may be queued. */
    private static final long TRANSFER_MILLIS_MAX = 5_000;

    private final RaftLoop loop;
    private final ScheduledExecutorService thread;
    private final Inbox inbox;
    private final Gathering<QueuedRequest<?>> requests = new Gathering<>(this::queue);
    private final StallGuard guard;
    private final Consumer<Throwable> onFailure;
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile NodeStatus status;

    private volatile boolean halted;

    // The following fields are used only by the Raft thread.
    private Ticker ticker;
    private boolean isStarted;
    private @Nullable ScheduledFuture<?> tickTimer;
    private long tickTimerNanos;
    private long turnNanos;
    private @Nullable ScheduledFuture<?> noticeTimer;

    private boolean hasMoreWork;

    /** Whether the next step is already scheduled, so that ticks and wake-ups must not start a turn. */
    private boolean isYielding;

    private boolean finished;

    /**
     * Creates the runner, which stays idle until {@link #start}.
     *
     * @param thread a single-threaded executor, which may also run other non-blocking tasks
     * @param requestsMax the maximum number of queued client requests; further ones are rejected as busy
     * @param messagesMax the maximum number of queued batches of peer messages; further ones are dropped
     */
    public RaftThread(
            RaftLoop loop,
            ScheduledExecutorService thread,
            StallGuard guard,
            int requestsMax,
            int messagesMax,
            Consumer<Throwable> onFailure) {
        this.loop = loop;
        this.thread = thread;
        this.guard = guard;
        this.inbox = new Inbox(requestsMax, messagesMax, () -> thread.execute(() -> run(this::turnIfNeeded)));
        this.onFailure = onFailure;
        loop.writer.onFlushDone(() -> inbox.report(woken -> {}));
        this.ticker = new Ticker(loop.nanoClock.getAsLong(), TICK_NANOS);
        this.status = loop.status();
    }

    public void start() {
        thread.execute(() -> {
            Thread.currentThread().setName("raft");
            ticker = new Ticker(loop.nanoClock.getAsLong(), TICK_NANOS);
            isStarted = true;
            scheduleTick();
        });
    }

    /** Stops or resumes counting time toward lease expiry. */
    public void setLeaseClockPaused(boolean paused) {
        loop.leaseClock.setPaused(paused);
    }

    public LeaseHold leaseHold() {
        return loop.leaseClock.hold();
    }

    private void scheduleTick() {
        if (!isStarted || (tickTimer != null && tickTimerNanos == ticker.wakeUp())) {
            return;
        }
        if (tickTimer != null) {
            tickTimer.cancel(false);
        }
        tickTimerNanos = ticker.wakeUp();
        tickTimer = thread.schedule(
                () -> run(this::tick), tickTimerNanos - loop.nanoClock.getAsLong(), TimeUnit.NANOSECONDS);
    }

    /** Runs a step after the event loop has polled its sockets, which {@code execute} would not allow it to do. */
    private void schedule(Runnable step, long delayNanos) {
        var _ = thread.schedule(() -> run(step), delayNanos, TimeUnit.NANOSECONDS);
    }

    private void tick() {
        tickTimer = null;
        turnIfNeeded();
    }

    private void resume() {
        isYielding = false;
        turnIfNeeded();
    }

    private void turnIfNeeded() {
        if (isYielding) {
            return;
        }
        List<Input> inputs = inbox.take();
        turnNanos = System.nanoTime();
        // A leader whose backlog makes its turns long runs several ticks, to keep its periodic work on time.
        int lateTicksMax = hasMoreWork && status.isLeader() ? loop.heartbeatTicks : 1;
        boolean isTick = ticker.addTicks(inputs, loop.nanoClock.getAsLong(), lateTicksMax);
        if (loop.nanosUntilCommitNotice() == 0) {
            inputs.add(RaftLoop::sendCommitNotice);
        }
        if (!hasMoreWork && inputs.isEmpty()) {
            becomeIdle();
            return;
        }
        RaftLoop.Turn turn = loop.beginTurn(inputs);
        if (!turn.ready().transitions().isEmpty()) {
            // A deposed leader must not keep claiming to lead while it waits for the disk.
            status = status.with(loop.leadership());
        }
        if (turn.blocks() && turn.hasResponses()) {
            isYielding = true;
            // The second hop lets connections send what they have written during the poll.
            schedule(() -> thread.execute(() -> run(() -> finish(turn, isTick))), 0);
        } else {
            finish(turn, isTick);
        }
    }

    private void finish(RaftLoop.Turn turn, boolean isTick) {
        hasMoreWork = loop.finishTurn(turn);
        guard.turnFinished(System.nanoTime());
        if (isTick || !turn.ready().transitions().isEmpty() || loop.idleTicks() > 0) {
            status = loop.status();
        }
        isYielding = hasMoreWork || turn.blocks() || inbox.needsTurn();
        if (isYielding) {
            schedule(this::resume, 0);
        } else {
            becomeIdle();
        }
    }

    /** Waits for an input, a tick or a pending commit notice. */
    private void becomeIdle() {
        if (noticeTimer != null) {
            noticeTimer.cancel(false);
        }
        long delayNanos = loop.nanosUntilCommitNotice();
        noticeTimer = delayNanos == RaftLoop.NEVER
                ? null
                : thread.schedule(() -> run(this::turnIfNeeded), delayNanos, TimeUnit.NANOSECONDS);
        int idleTicks = loop.idleTicks();
        ticker.sleep(idleTicks);
        scheduleTick();
        // During a sleep, no tick would pick up a queued acknowledgement, and check-quorum would count it too late.
        inbox.turnFinished(idleTicks > 0 ? Inbox.NONE : loop.settledIndex());
    }

    /** Runs a step of the loop and reports any failure, because the executor would only log it. */
    private void run(Runnable step) {
        if (finished || halted) { // Leave the queued requests for close(), which rejects them.
            return;
        }
        try {
            step.run();
        } catch (CorruptStoreException corruption) {
            try {
                loop.stop(); // The server may restart in this process, so complete all pending requests.
            } finally {
                end();
            }
            onFailure.accept(corruption);
        } catch (Throwable failure) { // A violated invariant is an Error, and must also halt the server.
            fail(failure);
        }
    }

    private void fail(Throwable failure) {
        halted = true;
        end();
        onFailure.accept(failure);
    }

    /** Stops the Raft loop without completing pending requests. Thread-safe. {@link #close} must follow. */
    public void halt() {
        halted = true;
    }

    private void end() {
        finished = true;
        ended.countDown();
    }

    /** Stops the loop and completes all pending requests. Blocks until the current iteration has finished. */
    public void close() throws InterruptedException {
        inbox.close();
        thread.execute(() -> {
            if (!finished) {
                try {
                    if (!halted) {
                        loop.stop();
                        status = loop.status();
                    }
                } finally {
                    end();
                }
            }
        });
        ended.await();
        if (halted) {
            return;
        }
        for (Input left : inbox.take()) {
            left.accept(loop); // The stopped loop rejects the request.
        }
    }

    @Override
    public void write(WriteRequest request, Consumer<WriteResult> reply) {
        QueuedRequest<WriteResult> queued = new QueuedRequest<>(
                request.timeoutMillis(),
                QueuedRequest.WRITE,
                reply,
                (ticks, then) -> loop.write(request.command(), request.since(), ticks, then));
        queued.isRenewal = CommandCodec.isRenewal(request.command());
        requests.add(queued);
    }

    @Override
    public void read(Query query, Consistency consistency, long timeoutMillis, Consumer<ReadResult> reply) {
        requests.add(new QueuedRequest<>(
                timeoutMillis,
                ReadResult.Refused::new,
                reply,
                (ticks, then) -> loop.read(query, consistency, ticks, OptionalRead.like(reply, then))));
    }

    @Override
    public void awaitLock(long lease, LockWait kind, long timeoutMillis, Consumer<ReadResult> reply) {
        int graceTicks = (int) (LOCK_WAIT_GRACE_MILLIS / Timeouts.TICK_MILLIS);
        requests.add(new QueuedRequest<>(
                timeoutMillis + LOCK_WAIT_GRACE_MILLIS,
                ReadResult.Refused::new,
                reply,
                (ticks, then) -> loop.awaitLock(lease, kind, Math.max(1, ticks - graceTicks), then)));
    }

    @Override
    public void transferLeadership(@Nullable NodeId target, Consumer<Boolean> reply) {
        requests.add(new QueuedRequest<>(
                TRANSFER_MILLIS_MAX,
                (reason, leader, term) -> false,
                reply,
                (ticks, then) -> then.accept(loop.transferLeadership(target))));
    }

    @Override
    public void change(
            MembershipChange change, long expectedRevision, long timeoutMillis, Consumer<ChangeResult> reply) {
        requests.add(new QueuedRequest<>(
                timeoutMillis,
                QueuedRequest.CHANGE,
                reply,
                (ticks, then) -> loop.change(change, expectedRevision, ticks, then)));
    }

    @Override
    public void submitTogether(Runnable submissions) {
        requests.gather(submissions);
    }

    private void queue(List<QueuedRequest<?>> batch) {
        Input input = _ -> batch.forEach(request -> request.run(turnNanos));
        Refusal refusal = guard.rejectsRequests() ? Refusal.NO_LEADER : inbox.requests(input, batch.size());
        if (refusal == null) {
            batch.forEach(guard::track);
            return;
        }
        for (QueuedRequest<?> request : batch) {
            Refusal reason =
                    refusal == Refusal.BUSY && request.isRenewal ? inbox.renewal(_ -> request.run(turnNanos)) : refusal;
            if (reason == null) {
                guard.track(request);
            } else {
                request.fail(reason, false, status());
            }
        }
    }

    /** Sets the initial membership on a server that is waiting for its cluster to be bootstrapped. */
    public void initializeMembership(Membership first) {
        inbox.message(loop -> loop.initializeMembership(first));
    }

    /** Queues messages from other servers. Returns false and drops them if the inbox is full or closed. */
    public boolean receive(List<Envelope> envelopes) {
        Input input = loop -> loop.receive(envelopes);
        if (envelopes.size() == 1
                && envelopes.getFirst().message() instanceof Message.AppendEntriesReply reply
                && reply.success()) {
            return inbox.acknowledgement(input, reply.matchIndex());
        }
        return inbox.message(input);
    }

    /** Reports that the store's files were deleted or moved; see {@link RaftLoop#dataMissing}. */
    public void dataMissing() {
        inbox.report(RaftLoop::dataMissing);
    }

    public void connectionClosed(NodeId peer) {
        inbox.message(loop -> loop.connectionClosed(peer));
    }

    @Override
    public void read(SnapshotChunk chunk) {
        inbox.report(loop -> loop.snapshotResults().read(chunk));
    }

    @Override
    public void readFailed(SnapshotTransferId transfer) {
        inbox.report(loop -> loop.snapshotResults().readFailed(transfer));
    }

    @Override
    public void stored(SnapshotTransferId transfer, long offset, boolean complete) {
        inbox.report(loop -> loop.snapshotResults().stored(transfer, offset, complete));
    }

    @Override
    public void rejected(SnapshotTransferId transfer) {
        inbox.report(loop -> loop.snapshotResults().rejected(transfer));
    }

    @Override
    public Access access() {
        return loop.stateMachine.access();
    }

    @Override
    public NodeStatus status() {
        return guard.reported(status);
    }

    /** Returns the current status, not that of the last tick. Call only on the Raft thread, between loop iterations. */
    public NodeStatus statusNow() {
        return loop.status();
    }

    /**
     * Returns the time since the Raft loop last finished an iteration, which keeps growing while the disk is stalled.
     */
    public long lastTurnAgeMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - guard.lastTurnNanos());
    }

    public StallGuard stallGuard() {
        return guard;
    }
}
