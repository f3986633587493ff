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
 * Updates the membership when a member's address changes. Servers find one that comes back at another address by what
 * it says of itself; the leader then records that, so that all others, and whoever lists the members, know it too.
 */
public final class AddressUpdater {
    /** Between two looks. */
    public static final int INTERVAL_MILLIS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(AddressUpdater.class);
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int RETRY_MILLIS = 10;

    private final Node node;
    private final Function<Member, @Nullable String> movedTo;

    /** @param movedTo where a member was found, if the membership has it elsewhere; else null */
    public AddressUpdater(Node node, Function<Member, @Nullable String> movedTo) {
        this.node = node;
        this.movedTo = movedTo;
    }

    /** Records one member that has moved, if this server leads; what is refused now is tried again next time. */
    public void record() {
        NodeStatus now = node.status();
        if (!now.isLeader()) {
            return;
        }
        for (Member member : now.membership().members()) {
            String address = movedTo.apply(member);
            if (address != null) {
                MembershipChange move = new MembershipChange.Move(member.id(), address);
                node.change(move, now.membership().revision(), TIMEOUT_MILLIS, result -> tell(member, address, result));
                return;
            }
        }
    }

    /**
     * Waits until a sole voter's own new address is committed. Call it before clients are served: once a second voter
     * has been added, this server no longer reports its own address, and the membership would keep the old one.
     */
    public void recordOwnAddress(NodeId self) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        Member member = node.status().membership().member(self);
        String address = member == null ? null : movedTo.apply(member);
        if (member == null || address == null) {
            return;
        }
        BlockingQueue<ChangeResult> results = new LinkedBlockingQueue<>();
        MembershipChange move = new MembershipChange.Move(self, address);
        while (deadline - System.nanoTime() > 0) {
            node.change(move, MembershipChange.ANY_REVISION, TIMEOUT_MILLIS, results::add);
            ChangeResult result = results.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (result instanceof ChangeResult.Changed) {
                tell(member, address, result);
                return;
            }
            Thread.sleep(RETRY_MILLIS); // It has not yet committed the first entry of its term.
        }
    }

    private static void tell(Member member, String address, ChangeResult result) {
        if (result instanceof ChangeResult.Changed) {
            LOG.info("{} has moved from {} to {}", member.id(), member.address(), address);
        }
    }
}
