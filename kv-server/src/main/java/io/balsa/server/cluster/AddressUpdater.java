package io.balsa.server.cluster;

import io.balsa.node.ChangeResult;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.raft.Member;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.NodeId;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the membership when a member's address changes. A member that restarts at a new address reports it in its
 * handshake, and the leader then commits that address to the membership.
 */
public final class AddressUpdater {
    /** The interval between calls of {@link #record}. */
    public static final int INTERVAL_MILLIS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.server.cluster.AddressUpdater");
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int RETRY_MILLIS = 10;

    private final Node node;
    private final Function<Member, @Nullable String> movedTo;

    /** Creates an updater. {@code movedTo} returns a member's new address, or null if it has not moved. */
    public AddressUpdater(Node node, Function<Member, @Nullable String> movedTo) {
        this.node = node;
        this.movedTo = movedTo;
    }

    /** Proposes the new address of one moved member, if this server is the leader. The next call retries a failure. */
    public void record() {
        NodeStatus now = node.status();
        if (!now.isLeader()) {
            return;
        }
        for (Member member : now.membership().members()) {
            String address = movedTo.apply(member);
            if (address != null) {
                MembershipChange move = new MembershipChange.ChangeAddress(member.id(), address);
                node.change(
                        move, now.membership().revision(), TIMEOUT_MILLIS, result -> logMove(member, address, result));
                return;
            }
        }
    }

    /**
     * If this server is the only voter and its address has changed, commits the new address to the membership and waits
     * for the result. Only a sole voter updates its own address, so call this before serving clients, which could add a
     * second voter.
     */
    public void recordOwnAddress(NodeId self) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        Member member = node.status().membership().member(self);
        String address = member == null ? null : movedTo.apply(member);
        if (member == null || address == null) {
            return;
        }
        BlockingQueue<ChangeResult> results = new LinkedBlockingQueue<>();
        MembershipChange move = new MembershipChange.ChangeAddress(self, address);
        while (deadline - System.nanoTime() > 0) {
            node.change(move, MembershipChange.ANY_REVISION, TIMEOUT_MILLIS, results::add);
            ChangeResult result = results.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (result instanceof ChangeResult.Changed) {
                logMove(member, address, result);
                return;
            }
            Thread.sleep(RETRY_MILLIS); // The new leader has not yet committed an entry in its term.
        }
    }

    private static void logMove(Member member, String address, ChangeResult result) {
        if (result instanceof ChangeResult.Changed) {
            LOG.info("{} has moved from {} to {}", member.id(), member.address(), address);
        }
    }
}
