package io.balsa.server.cluster;

import io.balsa.node.ChangeResult;
import io.balsa.node.LockWait;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.ReadResult;
import io.balsa.node.Refusal;
import io.balsa.raft.MembershipChange;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Makes a server appear to have no leader during a {@link MemberClaim}. Both client ports then reject requests, fail
 * their readiness probes and report the outage to watches.
 */
public final class ClaimGuard extends LeaderlessGuard {
    private final BooleanSupplier isClaimed;

    public ClaimGuard(Node node, BooleanSupplier isClaimed) {
        super(node);
        this.isClaimed = isClaimed;
    }

    @Override
    public NodeStatus status() {
        NodeStatus status = node.status();
        return isClosed()
                ? status.with(new NodeStatus.Leadership(
                        "follower", status.term(), null, status.leadership().changes()))
                : status;
    }

    @Override
    protected boolean isClosed() {
        return isClaimed.getAsBoolean();
    }

    /** Also rejects a wait that began before the claim, because the lock passes to it when the holder's lease expires. */
    @Override
    public void awaitLock(long lease, LockWait kind, long timeoutMillis, Consumer<ReadResult> reply) {
        node.awaitLock(lease, kind, timeoutMillis, unlessClosed(reply));
    }

    @Override
    public void change(
            MembershipChange change, long expectedRevision, long timeoutMillis, Consumer<ChangeResult> reply) {
        if (isClosed()) {
            reply.accept(new ChangeResult.NotApplied(
                    Refusal.NO_LEADER, null, node.status().term()));
        } else {
            node.change(change, expectedRevision, timeoutMillis, reply);
        }
    }
}
