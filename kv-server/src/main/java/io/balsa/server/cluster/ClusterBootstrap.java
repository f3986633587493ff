package io.balsa.server.cluster;

import io.balsa.peer.transport.PeerInfo;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bootstraps a new cluster. Once a server has contacted all configured peers, their data directory IDs form the initial
 * membership. Until then, it neither votes nor acknowledges entries.
 *
 * <p>A server with a wiped disk never bootstraps: its peers report another directory ID for it, so it waits until their
 * leader adds it again, and from then on they report it as a learner. A peer that has log entries but does not know this
 * server also prevents the bootstrap.
 */
final class ClusterBootstrap {
    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.server.cluster.ClusterBootstrap");

    private final NodeId self;
    private final String clusterId;
    private final String directoryId;
    private final String address;
    private final Set<NodeId> initialMembers;
    private final Consumer<Membership> onFormed;
    private final TreeMap<NodeId, PeerInfo> met = new TreeMap<>();
    private final TreeSet<NodeId> conflictingPeers = new TreeSet<>();
    private boolean done;

    /**
     * @param initialMembers the IDs of all initial members, including this server
     * @param onFormed receives the initial membership once all of them have been contacted
     */
    ClusterBootstrap(
            NodeId self,
            String clusterId,
            String directoryId,
            String address,
            Set<NodeId> initialMembers,
            Consumer<Membership> onFormed) {
        this.self = self;
        this.clusterId = clusterId;
        this.directoryId = directoryId;
        this.address = address;
        this.initialMembers = new TreeSet<>(initialMembers);
        this.onFormed = onFormed;
    }

    /** Records a peer's handshake, and forms the cluster if that was the last missing peer. */
    synchronized void onHandshake(PeerInfo peerInfo) {
        NodeId peer = peerInfo.from();
        if (done || !initialMembers.contains(peer) || peerInfo.expectsLearner(directoryId)) {
            return;
        }
        if (!peerInfo.expectedDirectoryId().isEmpty()
                && !peerInfo.expectedDirectoryId().equals(directoryId)) {
            if (conflictingPeers.add(peer)) {
                LOG.warn(
                        "{} has a different data directory on record for {}; the disk may have been wiped."
                                + " This server will not vote until the leader has added it again",
                        peer,
                        self);
            }
            return;
        }
        if (peerInfo.expectedDirectoryId().isEmpty() && peerInfo.lastLogIndex() > 0) {
            if (conflictingPeers.add(peer)) {
                LOG.warn(
                        "{} already belongs to a cluster that does not include {}, so no new cluster is"
                                + " formed. To join that cluster, start this server with --join instead of --peers, then"
                                + " run: balsa member add {}={}",
                        peer,
                        self,
                        self,
                        address);
            }
            return;
        }
        if (met.put(peer, peerInfo) == null) {
            LOG.info(
                    "{} discovered {}; {} of {} initial members found",
                    self,
                    peer,
                    met.size() + 1,
                    initialMembers.size());
        }
        formIfComplete();
    }

    /** Forms the cluster if all initial members have been contacted, which is immediate for a single server. */
    synchronized void formIfComplete() {
        if (done || met.size() + 1 < initialMembers.size()) {
            return;
        }
        done = true;
        List<Member> members = new ArrayList<>();
        members.add(new Member(self, Member.Role.VOTER, directoryId, address));
        met.values()
                .forEach(peer -> members.add(
                        new Member(peer.from(), Member.Role.VOTER, peer.directoryId(), peer.raftAddress())));
        onFormed.accept(new Membership(0, clusterId, members));
    }
}
