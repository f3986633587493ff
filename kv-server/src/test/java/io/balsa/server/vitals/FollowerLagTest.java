package io.balsa.server.vitals;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.NodeStatus;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FollowerLagTest {
    private static final NodeId SELF = new NodeId(1);

    private final List<Boolean> verdicts = new ArrayList<>();

    /** Polls followers that serve (s), lag (l) or are unreachable (u). */
    private void poll(String role, long leases, String followers) {
        NodeStatus status = new NodeStatus(
                SELF,
                new NodeStatus.Leadership(role, 7, role.equals("leader") ? SELF : new NodeId(2), 1),
                new NodeStatus.Log(1, 1, 1, 0),
                new NodeStatus.State(1, 1, 1, leases, 0, 0),
                NodeStatus.Pending.NONE,
                NodeStatus.ReadLease.OFF,
                NodeStatus.Comparisons.NONE,
                Membership.NONE,
                IntStream.rangeClosed(1, followers.length() + 1)
                        .mapToObj(id -> new NodeStatus.Member(new NodeId(id), 1, 0))
                        .toList(),
                NodeStatus.Data.CURRENT);
        new FollowerLag(verdicts::add, peer -> {
                    char state = followers.charAt(peer.value() - 2);
                    return state == 'u' ? Future.failedFuture("unreachable") : Future.succeededFuture(state == 'l');
                })
                .poll(status);
    }

    @ParameterizedTest
    @CsvSource({
        "'', false",
        "l, false",
        "ls, false",
        "us, false",
        "ll, true",
        "lu, true",
        "lsss, false",
        "uuss, false",
        "llss, true",
        "llssss, false"
    })
    void severalImpairedFollowersHoldTheClockIfOneOfThemLags(String followers, boolean holds) {
        poll("leader", 1, followers);
        assertThat(verdicts).containsExactly(holds);
    }

    @Test
    void onlyALeaderWithLeasesQueriesItsFollowers() {
        poll("leader", 0, "ll");
        poll("follower", 1, "ll");
        assertThat(verdicts).containsExactly(false, false);
    }
}
