package io.balsa.raft;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The leader's state for sending a snapshot to one follower (§7). Chunks are read sequentially and kept until the
 * follower has stored them, so that lost chunks can be resent. A window limits their number. The first chunk is sent
 * alone, because a follower rejects the transfer if a later chunk arrives before it.
 */
final class SnapshotTransfer {
    /** The longest wait before a retransmission, in election timeouts. */
    private static final int RESEND_TIMEOUTS_MAX = 8;

    final SnapshotTransferId id;
    private final RaftConfig config;
    private final List<SnapshotChunk> unacked = new ArrayList<>();
    private @Nullable EntryId lastIncluded;
    private int sent;
    private long ackedOffset;
    private long sentOffset;

    /**
     * The end of the data that was in flight at the last retransmission. A repeated offset up to it may be the response to
     * a duplicate, and resending for it would cause further duplicates without end (RFC 6582).
     */
    private long resentOffset = -1;

    /** How long the last acknowledged chunk took. A slow link may need more than an election timeout for each. */
    private int chunkTicks;

    private boolean reading;
    private boolean allRead;
    private boolean stalled;
    private int ticksSinceSent;
    private int ticksSinceProgress;

    SnapshotTransfer(SnapshotTransferId id, RaftConfig config) {
        this.id = id;
        this.config = config;
    }

    /** Returns the snapshot's last entry, or null until the first chunk has been read. */
    @Nullable
    EntryId lastIncluded() {
        return lastIncluded;
    }

    /** Returns whether the caller should read another chunk, and if so marks that read as in progress. */
    boolean startReading() {
        boolean start = !reading && !allRead && unacked.size() < config.snapshotWindowMax();
        reading |= start;
        return start;
    }

    void read(SnapshotChunk chunk, EntryId included) {
        Check.that(lastIncluded == null || included.equals(lastIncluded), "%s changes its snapshot", id);
        lastIncluded = included;
        unacked.add(chunk);
        reading = false;
        allRead = chunk.done();
        ticksSinceProgress = 0;
    }

    /** Returns the next chunk to send, or null if none is ready or the window is full. */
    @Nullable
    SnapshotChunk nextToSend() {
        int window = ackedOffset == 0 || stalled ? 1 : config.snapshotWindowMax();
        if (sent >= Math.min(window, unacked.size())) {
            return null;
        }
        ticksSinceSent = 0;
        sentOffset = Math.max(sentOffset, unacked.get(sent).endOffset());
        return unacked.get(sent++);
    }

    /** Records that the follower has stored {@code offset} bytes. A repeated offset may trigger a retransmission. */
    void stored(long offset) {
        boolean progress = false;
        while (!unacked.isEmpty() && unacked.getFirst().endOffset() <= offset) {
            ackedOffset = unacked.removeFirst().endOffset();
            sent = Math.max(0, sent - 1);
            progress = true;
        }
        if (progress) {
            stalled = false;
            chunkTicks = ticksSinceProgress;
            ticksSinceSent = 0;
            ticksSinceProgress = 0;
        } else if (offset == ackedOffset) {
            ticksSinceSent = 0; // Chunks are still arriving.
            if (allRead && unacked.size() == 1) {
                ticksSinceProgress = 0; // The follower verifies the entire snapshot before it acknowledges the end.
            } else if (sent > 1 && offset > resentOffset) {
                resend(); // A chunk was lost or reordered.
            }
        }
    }

    private void resend() {
        resentOffset = sentOffset;
        sent = 0;
    }

    void tick() {
        ticksSinceProgress++;
        ticksSinceSent++;
        int timeout = config.electionTicksMin();
        if (sent > 0 && ticksSinceSent >= Math.min(timeout + chunkTicks, RESEND_TIMEOUTS_MAX * timeout)) {
            stalled = true;
            resend();
        }
    }

    /** Returns whether the transfer has made no progress for so long that it must be cancelled. */
    boolean expired() {
        return ticksSinceProgress >= config.snapshotTimeoutTicks();
    }
}
