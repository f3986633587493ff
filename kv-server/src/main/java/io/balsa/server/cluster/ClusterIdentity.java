package io.balsa.server.cluster;

import io.balsa.node.Node;
import io.balsa.node.NodeStatus;
import io.balsa.node.StorageException;
import io.balsa.peer.transport.PeerInfo;
import io.balsa.raft.Member;
import io.balsa.raft.Membership;
import io.balsa.raft.MembershipChange;
import io.balsa.storage.datadir.DataDirectory;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks the UUID of this server's cluster, and decides which peers belong to that cluster (ADR 39). Thread-safe. */
public final class ClusterIdentity {
    private static final Logger LOG = LoggerFactory.getLogger("io.balsa.server.cluster.ClusterIdentity");
    private static final int TIMEOUT_MILLIS = 5_000;

    private final DataDirectory directory;
    private final Supplier<? extends Node> node;

    /** The UUID from the initial membership, a committed one or the leader. It overrides the directory's copy. */
    private volatile String learned;

    /** The UUID from a committed log entry, or an empty string. Any other may still be replaced. */
    private volatile String committed;

    /** The last UUID that could not be stored. Guarded by this. */
    private String unstored = "";

    /** @param applied the last applied membership */
    ClusterIdentity(DataDirectory directory, Membership applied, Supplier<? extends Node> node) {
        this.directory = directory;
        this.node = node;
        // The log may already have replaced an initial membership.
        this.learned = applied.revision() > 0 ? applied.clusterUuid() : "";
        this.committed = learned;
    }

    /** Adds to an initial membership the UUID that each founder derives from it. */
    public static Membership withFoundersUuid(Membership first) {
        String founders = first.members().stream().map(Member::directoryId).collect(Collectors.joining(","));
        return first.withClusterUuid(UUID.nameUUIDFromBytes(founders.getBytes(StandardCharsets.UTF_8))
                .toString());
    }

    /** Returns the cluster's UUID, or an empty string if this server does not know it yet. */
    public String uuid() {
        NodeStatus status = node.get().status();
        String latest = status.membership().clusterUuid();
        long revision = status.membership().revision();
        if (!latest.isEmpty() && revision <= status.log().commitIndex()) {
            if (!latest.equals(learned)) {
                learned = latest;
            }
            if (revision > 0 && !latest.equals(committed)) {
                committed = latest;
            }
        }
        return learned.isEmpty() ? directory.clusterUuid() : learned;
    }

    /**
     * Adopts a leader's UUID if this server's log is empty. Otherwise it already has a cluster, which need not be that
     * leader's. Blocks on the disk.
     */
    void adopt(String uuid) {
        if (node.get().status().log().lastIndex() == 0) {
            learned = uuid;
            store(uuid);
        }
    }

    /**
     * Stores a new UUID. As the leader, also proposes one if the cluster has none. Call it periodically. May block.
     */
    public void maintain() {
        String known = uuid();
        store(known);
        NodeStatus status = node.get().status();
        if (status.isLeader() && status.membership().clusterUuid().isEmpty()) {
            MembershipChange assign = new MembershipChange.AssignClusterUuid(known.isEmpty() ? newUuid() : known);
            node.get().change(assign, status.membership().revision(), TIMEOUT_MILLIS, result -> {});
        }
    }

    /** Prefers the founders' UUID, which another founder may have reported to clients. */
    private String newUuid() {
        Membership first = directory.initialMembership();
        return first == null
                ? UUID.randomUUID().toString()
                : withFoundersUuid(first).clusterUuid();
    }

    private synchronized void store(String uuid) {
        boolean isNew = !uuid.equals(directory.clusterUuid());
        boolean isCommitted = uuid.equals(committed);
        boolean hasChanged = isNew || (isCommitted && !directory.isClusterUuidCommitted());
        if (uuid.isEmpty() || !hasChanged || uuid.equals(unstored)) {
            return;
        }
        try {
            directory.storeClusterUuid(uuid, isCommitted);
            if (isNew) {
                LOG.info("{} belongs to the cluster with UUID {}", directory.node(), uuid);
            }
        } catch (StorageException failure) {
            unstored = uuid; // It is only a copy, and the next start tries again.
            LOG.warn("cannot store the cluster's UUID: {}", failure.getMessage());
        }
    }

    /**
     * Returns the reason why a peer belongs to another cluster, or null if nothing shows that it does.
     *
     * @param peerUuid empty if the peer does not know its UUID
     * @param membership this server's latest membership
     */
    @Nullable
    String mismatch(PeerInfo peer, String peerUuid, Membership membership) {
        String own = uuid();
        if (directory.hasAlwaysBeenAlone() && peer.expectsOtherThan(directory.id())) {
            return directory.node() + " has formed a separate cluster on another data directory";
        }
        if (own.isEmpty() || peerUuid.isEmpty() || own.equals(peerUuid)) {
            return null;
        }
        // A founder that has missed the entry with the cluster's UUID must still be able to receive it.
        Member member = membership.member(peer.from());
        boolean isPeerListed = member != null && member.directoryId().equals(peer.directoryId());
        boolean isInLog = membership.revision() > 0 && membership.clusterUuid().equals(own);
        if (isPeerListed || (!isInLog && peer.expects(directory.id()))) {
            return null;
        }
        return peer.from() + " belongs to the cluster with UUID " + peerUuid + ", " + directory.node() + " to " + own;
    }
}
