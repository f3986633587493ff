package io.balsa.peer.transport;

import io.balsa.raft.NodeId;

/**
 * A process that this server rejects, because another live process has the same server ID.
 *
 * @param rejected describes where the rejected process runs
 * @param accepted describes where the accepted process runs
 * @param isCopy whether both have the same data directory ID
 */
public record Duplicate(NodeId id, String rejected, String accepted, boolean isCopy) {}
