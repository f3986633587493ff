package io.balsa.server.cluster;

import io.balsa.node.ChangeResult;
import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.raft.Member;
import io.balsa.raft.MembershipChange;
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

    private static void tell(Member member, String address, ChangeResult result) {
        if (result instanceof ChangeResult.Changed) {
            LOG.info("{} has moved from {} to {}", member.id(), member.address(), address);
        }
    }
}
