package io.balsa.server.cluster;

import io.balsa.node.LeaderTransfer;
import io.balsa.node.NodeStatus;
import io.balsa.node.Refusal;
import io.balsa.node.loop.RaftThread;
import io.balsa.peer.forward.ForwardingNode;
import io.balsa.raft.NodeId;
import io.vertx.core.Vertx;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Transfers leadership and waits for the new leader, on an operator's request or before a shutdown. */
public final class RaftLeaderTransfer implements LeaderTransfer {
    private static final long POLL_MILLIS = 10;

    private final Vertx vertx;
    private final ForwardingNode node;
    private final boolean forwards;

    /**
     * @param forwards whether a follower forwards a transfer request to the leader
     */
    public RaftLeaderTransfer(Vertx vertx, ForwardingNode node, boolean forwards) {
        this.forwards = forwards;
        this.vertx = vertx;
        this.node = node;
    }

    @Override
    public void transfer(@Nullable NodeId target, long timeoutMillis, Consumer<Result> reply) {
        NodeStatus before = node.status();
        NodeId leader = before.leader();
        if (leader == null || !(forwards || before.isLeader())) {
            Refusal reason = before.leader() == null ? Refusal.NO_LEADER : Refusal.NOT_LEADER;
            reply.accept(new Result.Refused(reason, before.leader(), before.term()));
        } else if (leader.equals(target)) {
            reply.accept(new Result.Done(leader, before.term()));
        } else if (target != null && !before.membership().isVoter(target)) {
            reply.accept(new Result.NoTarget(target + " is not a voter of this cluster"));
        } else {
            node.requestTransfer(target, timeoutMillis, result -> {
                Refusal refusal = result.refusal();
                if (refusal != null) {
                    reply.accept(new Result.Refused(refusal, leader, before.term()));
                } else if (result.mayHaveStarted()) {
                    awaitNewLeader(before, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis), reply);
                } else {
                    reply.accept(new Result.NoTarget("no other voter is reachable"));
                }
            });
        }
    }

    private void awaitNewLeader(NodeStatus before, long deadlineNanos, Consumer<Result> reply) {
        vertx.setTimer(POLL_MILLIS, fired -> {
            NodeStatus now = node.status();
            NodeId leader = now.leader();
            if (now.term() > before.term() && leader != null) {
                reply.accept(new Result.Done(leader, now.term()));
            } else if (System.nanoTime() - deadlineNanos >= 0) {
                reply.accept(new Result.TimedOut(leader, now.term()));
            } else {
                awaitNewLeader(before, deadlineNanos, reply);
            }
        });
    }

    /** Transfers leadership to the most up-to-date voter, and waits up to {@code millisMax} for the new leader. */
    public static void beforeShutdown(RaftThread node, long millisMax) {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millisMax);
        if (!node.status().isLeader()) {
            return;
        }
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        node.transferLeadership(null, begun::complete);
        boolean transferring =
                begun.completeOnTimeout(false, millisMax, TimeUnit.MILLISECONDS).join();
        while (transferring
                && System.nanoTime() - deadline < 0
                && (node.status().isLeader() || node.status().leader() == null)) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
    }
}
