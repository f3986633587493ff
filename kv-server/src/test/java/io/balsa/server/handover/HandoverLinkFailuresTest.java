package io.balsa.server.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.NodeStatus;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import io.balsa.report.elections.Handover;
import io.balsa.report.health.Speed;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With failed links, n1 hands over to the best server that leaves no follower without a leader, or not at all. */
final class HandoverLinkFailuresTest {
    private static final NodeId LEADER = new NodeId(1);
    private static final Speed FAST = new Speed(2, 0, 1);
    private static final Speed SLOW = new Speed(150, 0, 150);

    private record Link(NodeId from, NodeId to) {}

    /** The servers, in ascending order of priority, and the directed links that have failed. */
    private record Network(List<NodeId> servers, List<Link> failed) {
        /** Creates a network in which each bit of {@code failures} stands for one link. */
        static Network of(int size, int failures) {
            List<NodeId> servers =
                    IntStream.rangeClosed(1, size).mapToObj(NodeId::new).toList();
            List<Link> failed = new ArrayList<>();
            int bit = 0;
            for (NodeId from : servers) {
                for (NodeId to : servers) {
                    if (!from.equals(to) && (failures & (1 << bit++)) != 0) {
                        failed.add(new Link(from, to));
                    }
                }
            }
            return new Network(servers, failed);
        }

        /** Returns the servers that can serve clients under this leader, including itself. */
        List<NodeId> servingUnder(NodeId leader) {
            return servers.stream()
                    .filter(id -> !failed.contains(new Link(leader, id)) && !failed.contains(new Link(id, leader)))
                    .toList();
        }

        List<NodeId> reachableFrom(NodeId server) {
            return servingUnder(server).stream()
                    .filter(id -> !id.equals(server))
                    .toList();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void allFailuresOfThreeServers(boolean isLeaderSlow) {
        for (int failures = 0; failures < 1 << 6; failures++) {
            check(Network.of(3, failures), isLeaderSlow);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sampledFailuresOfFiveServers(boolean isLeaderSlow) {
        SplittableRandom random = new SplittableRandom(1);
        for (int sample = 0; sample < 2_000; sample++) {
            // One link in eight fails, so that most networks still have a majority.
            check(Network.of(5, random.ints(3).reduce(-1, (bits, more) -> bits & more)), isLeaderSlow);
        }
    }

    private static void check(Network network, boolean isLeaderSlow) {
        List<NodeId> followers = network.reachableFrom(LEADER);
        NodeId best = followers.stream()
                .filter(id -> network.servingUnder(id).containsAll(network.servingUnder(LEADER)))
                .reduce((lower, higher) -> higher)
                .orElse(null);
        boolean hasReason =
                !isLeaderSlow || followers.size() > network.servers().size() / 2;
        assertThat(target(network, isLeaderSlow)).as("%s", network).isEqualTo(hasReason ? best : null);
    }

    /** Runs the policy of a leader that is either slow and the most preferred, or fast and the least preferred. */
    private static @Nullable NodeId target(Network network, boolean isLeaderSlow) {
        HandoverPolicy policy = new HandoverPolicy(isLeaderSlow ? 9 : 0);
        NodeStatus status = status(network);
        for (long nowMillis = 0; nowMillis <= 10_000; nowMillis += 2_000) {
            List<HandoverPolicy.Peer> peers = new ArrayList<>();
            for (NodeId id : network.reachableFrom(LEADER)) {
                peers.add(new HandoverPolicy.Peer(
                        id, FAST, network.servers().indexOf(id), network.reachableFrom(id), nowMillis));
            }
            Handover handover = policy.decide(nowMillis, status, isLeaderSlow ? SLOW : FAST, false, peers);
            if (handover != null) {
                return handover.target();
            }
        }
        return null;
    }

    private static NodeStatus status(Network network) {
        List<NodeId> serving = network.servingUnder(LEADER);
        return new NodeStatus(
                LEADER,
                new NodeStatus.Leadership("leader", 1, LEADER, 0),
                new NodeStatus.Log(1, 1, 1, 0),
                new NodeStatus.State(1, 0, 0, 0, 0, 0),
                NodeStatus.Pending.NONE,
                NodeStatus.ReadLease.OFF,
                NodeStatus.Comparisons.NONE,
                Membership.of(network.servers().toArray(NodeId[]::new)),
                network.servers().stream()
                        .map(id -> new NodeStatus.Member(id, 1, serving.contains(id) ? 0 : 60_000))
                        .toList(),
                NodeStatus.Data.CURRENT);
    }
}
