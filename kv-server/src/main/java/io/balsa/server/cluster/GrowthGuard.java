package io.balsa.server.cluster;

import io.balsa.node.ChangeResult;
import io.balsa.node.DelegatingNode;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.NodeId;
import io.balsa.raft.Proposal;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a server that has neither peers nor join the only voter. With those settings, it forms a new cluster whenever
 * its data directory is empty, and other voters would keep the old cluster running. A learner cannot do that, and
 * having one is what lets a standalone server start with join.
 */
public final class GrowthGuard extends DelegatingNode {
    private final NodeId self;

    public GrowthGuard(Node node, NodeId self) {
        super(node);
        this.self = self;
    }

    @Override
    public void change(
            MembershipChange change, long expectedRevision, long timeoutMillis, Consumer<ChangeResult> reply) {
        NodeStatus status = node.status();
        String steps = stepsBefore(change, status.membership());
        if (steps == null) {
            node.change(change, expectedRevision, timeoutMillis, reply);
            return;
        }
        Proposal.Rejected rejected = new Proposal.Rejected(
                Proposal.Reason.WOULD_COST_THE_QUORUM,
                self + " has neither --join nor --peers, so it would form a second cluster if it lost its data"
                        + " directory. " + steps,
                status.membership().revision());
        reply.accept(new ChangeResult.Rejected(rejected, status.leader(), status.term()));
    }

    /** Returns what to do instead of a change that leads to another voter, or null for any other change. */
    private @Nullable String stepsBefore(MembershipChange change, Membership membership) {
        if (change instanceof MembershipChange.Add add && add.learner().role() == Member.Role.JOINING) {
            Member member = add.learner();
            return "Run 'balsa member add " + member.id() + "=" + member.address() + " --learner', restart " + self
                    + " with --join, and run 'balsa member promote " + member.id() + "'";
        }
        boolean promotesLearner = change instanceof MembershipChange.Promote promote
                && membership.contains(promote.server())
                && !membership.isVoter(promote.server());
        return promotesLearner ? "Restart " + self + " with --join first" : null;
    }
}
