package io.balsa.server.vitals;

import io.balsa.node.NodeStatus;
import io.balsa.node.write.LeaseHold;
import io.balsa.raft.NodeId;
import io.vertx.core.Future;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Tells the leader's {@link LeaseHold} whether renewals are delayed at the followers that forward them. One follower
 * alone never holds the lease clock, because its clients can use the other servers.
 */
public final class FollowerLag {
    public static final long POLL_MILLIS = 1_000;

    private enum State {
        SERVING,
        LAGGING,
        UNREACHABLE
    }

    private final Consumer<Boolean> onVerdict;
    private final Function<NodeId, Future<Boolean>> lags;

    /**
     * @param onVerdict receives after each poll whether the lease clock must be held
     * @param lags queries whether a server's event loops lag, and fails after {@link #POLL_MILLIS} at the latest
     */
    public FollowerLag(Consumer<Boolean> onVerdict, Function<NodeId, Future<Boolean>> lags) {
        this.onVerdict = onVerdict;
        this.lags = lags;
    }

    /** Queries the followers, if this server is the leader and leases exist. */
    public void poll(NodeStatus status) {
        List<Future<State>> states = status.members().stream()
                .map(NodeStatus.Member::id)
                .filter(id -> status.isLeader() && status.state().leases() > 0 && !id.equals(status.id()))
                .map(id -> lags.apply(id)
                        .map(isLagging -> isLagging ? State.LAGGING : State.SERVING)
                        .otherwise(State.UNREACHABLE))
                .toList();
        Future.all(states).onSuccess(all -> onVerdict.accept(delayRenewals(all.list())));
    }

    /** Returns whether a follower lags, and at least two and at least half of them do not serve their clients. */
    private static boolean delayRenewals(List<State> followers) {
        int impaired = followers.size() - Collections.frequency(followers, State.SERVING);
        return followers.contains(State.LAGGING) && impaired >= 2 && 2 * impaired >= followers.size();
    }
}
