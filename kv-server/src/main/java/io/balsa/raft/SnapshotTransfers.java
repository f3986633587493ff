package io.balsa.raft;

import java.util.Map;

/** Sends the leader's snapshots to followers that need compacted entries (§7). */
final class SnapshotTransfers {
    private final Raft raft;
    private final Map<NodeId, Progress> peers;
    private long count;

    /**
     * @param peers a live view of the leader's followers
     */
    SnapshotTransfers(Raft raft, Map<NodeId, Progress> peers) {
        this.raft = raft;
        this.peers = peers;
    }

    /** Starts or continues a transfer. None is started for an unresponsive peer, as it would hold a snapshot open. */
    void send(NodeId peer, Progress progress) {
        SnapshotTransfer transfer = progress.transfer;
        if (transfer == null) {
            if (progress.ticksSinceContact >= raft.config().electionTicksMin()) {
                return;
            }
            transfer = new SnapshotTransfer(new SnapshotTransferId(raft.currentTerm(), ++count), raft.config());
            progress.transfer = transfer;
            progress.isAfterSnapshot = true;
        }
        if (transfer.startReading()) {
            raft.startSnapshotTask(new SnapshotTask.Read(transfer.id));
        }
        EntryId lastIncluded = transfer.lastIncluded();
        for (SnapshotChunk chunk = transfer.nextToSend();
                chunk != null && lastIncluded != null;
                chunk = transfer.nextToSend()) {
            raft.sendBeforeWrite(
                    peer,
                    new Message.InstallSnapshot(
                            raft.currentTerm(),
                            transfer.id.number(),
                            lastIncluded,
                            chunk.offset(),
                            chunk.data(),
                            chunk.done()));
        }
    }

    void tick(Progress progress) {
        SnapshotTransfer transfer = progress.transfer;
        if (transfer != null) {
            transfer.tick();
            if (transfer.expired()) {
                end(progress);
            }
        }
    }

    void end(Progress progress) {
        if (progress.transfer != null) {
            raft.startSnapshotTask(new SnapshotTask.EndRead(progress.transfer.id));
            progress.transfer = null;
        }
    }

    /** Cancels all transfers when the leader steps down. */
    void endAll() {
        peers.values().forEach(this::end);
    }

    void read(SnapshotChunk chunk) {
        for (Progress progress : peers.values()) {
            SnapshotTransfer transfer = progress.transfer;
            if (transfer == null || !transfer.id.equals(chunk.transfer())) {
                continue;
            }
            if (chunk.index() < raft.log().lastCompacted().index()) {
                end(progress); // The log was compacted past this snapshot, so the follower would need another.
            } else {
                transfer.read(chunk, raft.log().idAt(chunk.index()));
            }
        }
    }

    void readFailed(SnapshotTransferId failed) {
        for (Progress progress : peers.values()) {
            if (progress.transfer != null && progress.transfer.id.equals(failed)) {
                end(progress);
            }
        }
    }

    /**
     * Returns the highest index up to which the log can be compacted without dropping entries that a responsive
     * follower needs.
     */
    long neededIndex() {
        long needed = Long.MAX_VALUE;
        for (Progress progress : peers.values()) {
            // A brief interruption must not waste a long transfer.
            int timeoutTicks = progress.isAfterSnapshot
                    ? raft.config().snapshotTimeoutTicks()
                    : raft.config().electionTicksMin();
            if (progress.ticksSinceContact < timeoutTicks) {
                needed = Math.min(needed, progress.neededIndex(raft.log().lastCompacted()));
            }
        }
        return needed;
    }

    /** Handles a follower's response, unless it belongs to a transfer other than the current one. */
    void onReply(Progress progress, Message.InstallSnapshotReply reply) {
        SnapshotTransfer transfer = progress.transfer;
        if (transfer == null || transfer.id.number() != reply.transfer()) {
            return;
        }
        if (reply.accepted() && reply.matchIndex() == 0) {
            transfer.stored(reply.offset());
        } else {
            end(progress);
        }
    }
}
