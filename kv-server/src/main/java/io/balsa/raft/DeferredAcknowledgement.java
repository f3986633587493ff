package io.balsa.raft;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds back a follower's acknowledgement while its entries are flushed in the background.
 *
 * <p>Reads and check-quorum must not wait for that, so the follower meanwhile responds with the index that is already
 * durable. To a leader of any release, this looks like a delayed acknowledgement. It belongs to one {@link Follower},
 * and so never reaches the leader of another term.
 */
final class DeferredAcknowledgement {
    private record Held(NodeId leader, Message.AppendEntriesReply reply) {}

    private final Raft raft;
    private @Nullable Held held;
    private long answeredRound;
    private int silentTicks;

    DeferredAcknowledgement(Raft raft) {
        this.raft = raft;
    }

    void tick() {
        silentTicks = held == null ? 0 : silentTicks + 1;
    }

    /** Holds back the acknowledgements of entries that are not durable, and returns the messages to send now. */
    List<Envelope> limitToDurable(List<Envelope> messages) {
        long durableIndex = raft.log().writtenIndex();
        List<Envelope> sendable = new ArrayList<>(messages.size());
        for (Envelope envelope : messages) {
            if (!(envelope.message() instanceof Message.AppendEntriesReply reply)
                    || reply.matchIndex() <= durableIndex) {
                sendable.add(envelope);
                continue;
            }
            if (held == null || reply.matchIndex() >= held.reply().matchIndex()) {
                held = new Held(envelope.to(), reply);
            }
            if (reply.round() > answeredRound || silentTicks >= raft.config().heartbeatTicks()) {
                answeredRound = Math.max(answeredRound, reply.round());
                silentTicks = 0;
                sendable.add(
                        new Envelope(envelope.from(), envelope.directoryId(), envelope.to(), reply.upTo(durableIndex)));
            }
        }
        return sendable;
    }

    /** Acknowledges the entries that have become durable. Those that arrived during the flush wait for the next one. */
    void written() {
        if (held == null) {
            return;
        }
        long durableIndex = raft.log().writtenIndex();
        raft.sendBeforeWrite(held.leader(), held.reply().upTo(durableIndex));
        silentTicks = 0;
        if (held.reply().matchIndex() <= durableIndex) {
            held = null;
        }
    }
}
