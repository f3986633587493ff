package io.balsa.port.etcd.support;

import io.balsa.base.platform.Sha256;
import io.balsa.raft.NodeId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Derives etcd's 64-bit cluster and member IDs from Balsa's names. They are never 0, and equal on all servers. Not thread-safe. */
public final class ClusterIds {
    private final Supplier<String> clusterName;
    private final Map<NodeId, Long> members = new HashMap<>();
    private String hashedName = "";
    private long cluster = hash("");

    ClusterIds(Supplier<String> clusterName) {
        this.clusterName = clusterName;
    }

    /** Returns the ID of the cluster, which changes only when a joining server learns its cluster's name. */
    public long cluster() {
        refresh();
        return cluster;
    }

    public long member(NodeId member) {
        refresh();
        return members.computeIfAbsent(member, id -> hash(hashedName + "/" + id));
    }

    private void refresh() {
        String name = clusterName.get();
        if (!name.equals(hashedName)) {
            hashedName = name;
            cluster = hash(name);
            members.clear();
        }
    }

    /** Hashes a name to a positive ID, because some clients read etcd's unsigned IDs as signed numbers. */
    private static long hash(String name) {
        byte[] digest = Sha256.newDigest().digest(name.getBytes(StandardCharsets.UTF_8));
        return Math.max(1, ByteBuffer.wrap(digest).getLong() >>> 1);
    }
}
