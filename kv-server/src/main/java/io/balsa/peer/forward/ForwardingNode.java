package io.balsa.peer.forward;

import io.balsa.node.ChangeResult;
import io.balsa.node.DelegatingNode;
import io.balsa.node.LockWait;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.PeerLink;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.node.StallGuard;
import io.balsa.node.WriteRequest;
import io.balsa.node.WriteResult;
import io.balsa.raft.Membership;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.NodeId;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node whose writes, lock waits and membership changes work on any server. Reads stay local.
 *
 * <ul>
 *   <li>A result may arrive before this server has applied the write; {@link WriteResult.Applied#index} tells when it has.
 *   <li>Concurrent writes may be applied in any order.
 *   <li>A lease renewal is forwarded again after a change of leader, and so may be applied twice.
 *   <li>{@link Refusal#NOT_LEADER} means that the leader runs a release that does not accept the request from a follower.
 *   <li>Commands name their caller, and are authorized when they are applied. Authorize the other requests first, by a linearizable read.
 * </ul>
 */
public final class ForwardingNode extends DelegatingNode implements AutoCloseable {
    private static final long POLL_MILLIS = 10;

    private final Forwarder forwarder;
    private final StallGuard guard;

    /**
     * Wraps this server's node.
     *
     * @param thread the Raft thread
     * @param links returns the connection to a server, or null while there is none
     * @param hasResultMemory returns whether there is memory for more results; while it returns false, large requests
     *     are not forwarded
     */
    public ForwardingNode(
            Node node,
            ScheduledExecutorService thread,
            StallGuard guard,
            Function<NodeId, @Nullable PeerLink> links,
            BooleanSupplier hasResultMemory) {
        super(node);
        this.guard = guard;
        this.forwarder = new Forwarder(node, thread, guard, links, hasResultMemory);
    }

    @Override
    public void write(WriteRequest request, Consumer<WriteResult> reply) {
        forwarder.start(new WriteCall(request, reply), request.timeoutMillis());
    }

    @Override
    public void awaitLock(long lease, LockWait kind, long timeoutMillis, Consumer<ReadResult> reply) {
        forwarder.start(new LockWaitCall(lease, kind, timeoutMillis, reply), timeoutMillis);
    }

    /** Like {@link #transferLeadership}, but forwarded to the current leader. */
    public void requestTransfer(@Nullable NodeId target, long timeoutMillis, Consumer<TransferResult> reply) {
        forwarder.start(new TransferCall(target, timeoutMillis, reply), timeoutMillis);
    }

    @Override
    public void submitTogether(Runnable submissions) {
        forwarder.submitTogether(() -> node.submitTogether(submissions));
    }

    @Override
    public boolean forwards() {
        return true;
    }

    @Override
    public void change(
            MembershipChange change, long expectedRevision, long timeoutMillis, Consumer<ChangeResult> reply) {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        Consumer<ChangeResult> then = change instanceof MembershipChange.Remove remove
                        && status().membership().contains(remove.server())
                ? result -> confirmRemoval(remove.server(), result, deadlineNanos, reply)
                : reply;
        forwarder.start(new ChangeCall(change, expectedRevision, timeoutMillis, then), timeoutMillis);
    }

    /**
     * If the removal of a member has an unknown outcome, polls this server's log for it. Removing the leader closes the
     * connection that would carry the result.
     */
    private void confirmRemoval(NodeId server, ChangeResult result, long deadlineNanos, Consumer<ChangeResult> reply) {
        NodeStatus now = status();
        Membership members = now.membership();
        if (!(result instanceof ChangeResult.Unknown)
                || forwarder.isClosed()
                || guard.isBlocked()
                || System.nanoTime() - deadlineNanos > 0) {
            reply.accept(result);
        } else if (!members.contains(server) && members.revision() <= now.log().commitIndex()) {
            reply.accept(new ChangeResult.Changed(members, now.leader(), now.term()));
        } else {
            forwarder.after(POLL_MILLIS, () -> confirmRemoval(server, result, deadlineNanos, reply));
        }
    }

    /** Completes all forwarded requests. Call it while the Raft thread still runs. */
    @Override
    public void close() {
        forwarder.close();
    }
}
