package io.balsa.raft;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the messages, confirmed reads, snapshot work and transitions for the next {@link Ready}. */
final class Outbox {
    private List<Envelope> messages = new ArrayList<>();
    private List<Envelope> messagesAfterWrite = new ArrayList<>();
    private List<Ready.ReadState> reads = new ArrayList<>();
    private List<SnapshotTask> snapshotTasks = new ArrayList<>();
    private List<Transition> transitions = new ArrayList<>();
    private Ready.@Nullable Snapshot snapshot;

    /** Queues a message that may be sent before the entries and hard state of the next {@code Ready} are written. */
    void sendBeforeWrite(Envelope envelope) {
        messages.add(envelope);
    }

    /**
     * Queues a message that may be sent only after the entries and hard state of the next {@code Ready} are durable.
     */
    void sendAfterWrite(Envelope envelope) {
        messagesAfterWrite.add(envelope);
    }

    void read(Ready.ReadState confirmed) {
        reads.add(confirmed);
    }

    void task(SnapshotTask task) {
        snapshotTasks.add(task);
    }

    void transition(Transition transition) {
        transitions.add(transition);
    }

    void install(Ready.Snapshot received) {
        snapshot = received;
    }

    boolean isEmpty() {
        return messages.isEmpty()
                && messagesAfterWrite.isEmpty()
                && reads.isEmpty()
                && snapshotTasks.isEmpty()
                && transitions.isEmpty()
                && snapshot == null;
    }

    /**
     * Returns whether the collected output allows the write to finish in the background. Acknowledgements do, because
     * {@link DeferredAcknowledgement} limits them to durable entries.
     */
    boolean allowsDeferredWrite() {
        for (Envelope envelope : messagesAfterWrite) {
            if (!allowsDeferredWrite(envelope.message())) {
                return false;
            }
        }
        return transitions.isEmpty();
    }

    private static boolean allowsDeferredWrite(Message message) {
        return switch (message) {
            case Message.AppendEntriesReply _,
                    Message.ReadIndex _,
                    Message.ReadIndexReply _,
                    Message.PreVoteReply _,
                    Message.TimeoutNow _ -> true;
            case Message.PreVote _,
                    Message.RequestVote _,
                    Message.RequestVoteReply _,
                    Message.AppendEntries _,
                    Message.InstallSnapshot _,
                    Message.InstallSnapshotReply _,
                    Message.LogLost _ -> false;
        };
    }

    /** Combines the collected output and the arguments into a {@link Ready}, and empties the outbox. */
    Ready take(
            @Nullable HardState changedHardState,
            List<LogEntry> unwritten,
            boolean mayDeferWrite,
            List<LogEntry> committed,
            List<Vote> votes) {
        Ready ready = new Ready(
                messages,
                snapshot,
                changedHardState,
                unwritten,
                mayDeferWrite,
                messagesAfterWrite,
                committed,
                reads,
                snapshotTasks,
                transitions,
                votes);
        messages = new ArrayList<>();
        messagesAfterWrite = new ArrayList<>();
        reads = new ArrayList<>();
        snapshotTasks = new ArrayList<>();
        transitions = new ArrayList<>();
        snapshot = null;
        return ready;
    }
}
