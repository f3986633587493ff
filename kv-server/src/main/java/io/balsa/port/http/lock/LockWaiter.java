package io.balsa.port.http.lock;

import io.balsa.kv.Holder;
import io.balsa.kv.Key;
import io.balsa.kv.LeaseCommand;
import io.balsa.kv.Query;
import io.balsa.kv.QueryResult;
import io.balsa.kv.codec.CommandCodec;
import io.balsa.node.Consistency;
import io.balsa.node.LockWait;
import io.balsa.node.Node;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.Uncertainty;
import io.balsa.node.WriteResult;
import io.balsa.port.http.server.Exchange;
import io.balsa.port.http.server.Problem;
import io.balsa.port.http.support.CommonParameters;
import io.balsa.port.http.support.NodeGateway;
import io.balsa.port.http.support.Problems;
import io.balsa.port.http.support.Responses;
import io.balsa.raft.NodeId;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** A request that waits until its queue entry holds the lock. Owned by the event loop of its exchange. */
final class LockWaiter {
    /** Determines what happens to the queue entry when the client disconnects or the wait times out. */
    enum EntryLifetime {
        /** The queue entry is removed when the request ends. */
        REQUEST,
        /** The queue entry is kept for another TTL, so that a retry with the same idempotency key finds it. */
        IDEMPOTENCY_KEY,
        /** The entry stays as long as its owner renews it. */
        CLIENT_RENEWED
    }

    /** The longest that a response waits for the removal of its queue entry. */
    private static final long REMOVAL_MILLIS_MAX = 2_000;

    /** The longest that a forwarded wait waits for a new leader. Its client is then better off at another server. */
    private static final long SUCCESSOR_MILLIS_MAX = 1_000;

    private final NodeGateway gateway;
    private final Responses responses;
    private final Exchange exchange;
    private final Key name;
    private final long lease;
    private final EntryLifetime lifetime;
    private final Consumer<QueryResult.QueueEntry> holds;
    /** Set by the node's result, on any thread, or by the cancellation. Only the first of the two responds. */
    private final AtomicBoolean isEnded = new AtomicBoolean();

    private boolean isCancelled;
    private boolean isShared;
    private long deadlineNanos;
    /** Raft's term when the current attempt began. */
    private long term;

    /**
     * Creates a waiter; {@link #start} begins the wait.
     *
     * @param lease the ID of the queue entry, which is also its fencing token
     * @param holds sends the response once the lock is held
     */
    LockWaiter(
            NodeGateway gateway,
            Exchange exchange,
            Key name,
            long lease,
            EntryLifetime lifetime,
            Consumer<QueryResult.QueueEntry> holds) {
        this.gateway = gateway;
        this.responses = gateway.responses;
        this.exchange = exchange;
        this.name = name;
        this.lease = lease;
        this.lifetime = lifetime;
        this.holds = holds;
    }

    /** Begins the wait. If it {@code isShared}, the entry must be {@link EntryLifetime#CLIENT_RENEWED}. */
    void start(long waitMillis, boolean isShared) {
        this.isShared = isShared;
        deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
        exchange.beginLongWait(this::cancel);
        await(waitMillis, responses.node.status().term());
    }

    private void await(long waitMillis, long currentTerm) {
        term = currentTerm;
        Node node = gateway.node(exchange);
        Consumer<ReadResult> reply = result -> {
            if (!isEnded.getAndSet(true)) {
                exchange.resume(() -> respond(result));
            }
        };
        if (lifetime != EntryLifetime.CLIENT_RENEWED) {
            LockWait kind =
                    lifetime == EntryLifetime.IDEMPOTENCY_KEY ? LockWait.SERVER_RENEWED : LockWait.CLIENT_RENEWED;
            node.awaitLock(lease, kind, waitMillis, reply);
            return;
        }
        // The lease ID comes from the client, so the lease may be queued for a different lock. A stale read suffices to
        // check that, because a lease never moves between locks.
        node.read(new Query.QueueEntry(lease), Consistency.STALE, CommonParameters.TIMEOUT_MILLIS_DEFAULT, result -> {
            if (result instanceof ReadResult.Served served
                    && served.result() instanceof QueryResult.QueueEntry found
                    && isOfAnotherLock(found)) {
                reply.accept(result);
            } else {
                node.awaitLock(lease, isShared ? LockWait.SHARED : LockWait.CLIENT_RENEWED, waitMillis, reply);
            }
        });
    }

    private boolean isOfAnotherLock(QueryResult.QueueEntry found) {
        Holder holder = found.holder();
        return holder != null && !holder.name().equals(name);
    }

    private void respond(ReadResult result) {
        if (isCancelled) {
            removeEntryBefore(this::stopped);
            return;
        }
        if (result instanceof ReadResult.Refused refused) {
            if (lifetime == EntryLifetime.CLIENT_RENEWED && exchange.wantsForwarding() && isLeaderLost(refused)) {
                awaitAtSuccessor(refused);
            } else {
                removeEntryBefore(() -> refused(refused));
            }
            return;
        }
        ReadResult.Served served = (ReadResult.Served) result;
        if (served.result() instanceof QueryResult.Denied denied) {
            removeEntry(_ -> {});
            responses.denied(exchange, denied.authenticated());
            return;
        }
        QueryResult.QueueEntry found = (QueryResult.QueueEntry) served.result();
        responses.raftHeaders(exchange, served.leader(), served.term());
        responses.revisionHeader(exchange, found.revision());
        if (isOfAnotherLock(found)) {
            exchange.response().send(Problems.leaseNotFound(lease));
        } else if (found.holds()) {
            holds.accept(found);
        } else if (found.waits()) {
            removeEntry(_ -> {});
            Problem held = Problems.lockHeld(name, found.holder());
            exchange.response().send(lifetime == EntryLifetime.REQUEST ? held : held.with("lease", lease));
        } else {
            exchange.response().send(Problems.leaseNotFound(lease));
        }
    }

    /**
     * Resumes the wait once a new leader has confirmed a read, and so has committed the queue entry. Reports
     * {@code refused} if there is no such leader.
     */
    private void awaitAtSuccessor(ReadResult.Refused refused) {
        long millis = Math.clamp(leftMillis(), 1, SUCCESSOR_MILLIS_MAX);
        gateway.node(exchange)
                .read(new Query.QueueEntry(lease), Consistency.LINEARIZABLE, millis, exchange.then(read -> {
                    if (isCancelled) {
                        stopped();
                    } else if (read instanceof ReadResult.Served served && served.term() > term) {
                        isEnded.set(false);
                        await(leftMillis(), served.term());
                    } else {
                        refused(refused);
                    }
                }));
    }

    private long leftMillis() {
        return Math.max(0, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()));
    }

    private static boolean isLeaderLost(ReadResult.Refused refused) {
        return refused.reason() == Refusal.NOT_LEADER || refused.reason() == Refusal.NO_LEADER;
    }

    private void refused(ReadResult.Refused refused) {
        boolean lostLeadership = isLeaderLost(refused);
        if (lifetime == EntryLifetime.CLIENT_RENEWED || (lifetime == EntryLifetime.REQUEST && !lostLeadership)) {
            responses.refused(exchange, refused.reason(), refused.leader(), refused.term());
            return;
        }
        // A queue entry was created and may still exist, so report an unknown outcome instead of not_applied.
        responses.raftHeaders(exchange, refused.leader(), refused.term());
        boolean repeatable = lifetime == EntryLifetime.IDEMPOTENCY_KEY;
        Uncertainty reason = lostLeadership ? Uncertainty.LEADER_CHANGED : Uncertainty.COMMIT_TIMEOUT;
        exchange.response().send(Problems.of(reason, refused.leader(), repeatable));
    }

    /**
     * Ends the wait because the client has disconnected or this server is stopping. Has no effect after
     * {@link #respond}, because the client may then know that it holds the lock.
     */
    private void cancel() {
        isCancelled = true;
        if (!isEnded.getAndSet(true)) {
            removeEntryBefore(this::stopped);
        }
    }

    private void stopped() {
        NodeId leader = responses.node.status().leader();
        exchange.response()
                .send(
                        lifetime == EntryLifetime.IDEMPOTENCY_KEY
                                ? Problems.of(Uncertainty.STOPPED, leader, true)
                                : responses.problem(Refusal.STOPPING, leader));
    }

    /** Delays the response until the removal has ended, so that a stopping server stays up to forward it. */
    private void removeEntryBefore(Runnable respond) {
        if (lifetime == EntryLifetime.REQUEST) {
            removeEntry(exchange.then(result -> respond.run()));
        } else {
            respond.run();
        }
    }

    /** Removes the queue entry if it ends with this request. If that fails, the leader removes it, or it expires. */
    private void removeEntry(Consumer<WriteResult> then) {
        if (lifetime == EntryLifetime.REQUEST) {
            // Use the server's permissions, because the caller may have lost the permission to remove its entry.
            gateway.nodeAsServer().write(CommandCodec.encode(new LeaseCommand.Revoke(lease)), REMOVAL_MILLIS_MAX, then);
        }
    }
}
