package io.balsa.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The actions that Raft asks its caller to perform in one iteration of the Raft loop, in this order:
 *
 * <ol>
 *   <li>Send {@code messages}.
 *   <li>Install {@code snapshot}, if there is one.
 *   <li>Write {@code hardState} and {@code entries} durably.
 *   <li>Send {@code messagesAfterWrite}, then call {@link Raft#written}.
 *   <li>Start {@code snapshotTasks}, and report {@code transitions} and {@code votes}.
 * </ol>
 *
 * <p>Applying {@code committed} and serving {@code reads} do not depend on the write, because those entries are already
 * on a majority's disks. A leader, or a follower with waiting reads, does both before step 3, so that its clients do not wait
 * for the disk. Any other server does both after step 4, so that the leader gets its acknowledgement sooner.
 *
 * <p><b>Flushing in the background.</b> If {@code mayDeferWrite}, the caller may replace steps 3 and 4: it starts to flush
 * {@code entries}, sends what {@link Raft#deferWrite} returns, and calls {@link Raft#flushed} once they are durable. Until
 * then, it must defer each further batch that allows it; such a batch has no entries. For any other batch, it must wait
 * for that flush before step 2, and then follow the steps above, without calling {@code flushed}.
 *
 * <p><b>Why votes and acknowledgements wait for the disk.</b> Other servers rely on them even if the sender then
 * crashes (thesis §3.8). A server that sent a vote and crashed before storing it could vote again in the same term, and
 * two leaders could be elected. A server that acknowledged entries and crashed before storing them would have been
 * counted toward a majority that does not have them, and a later leader could overwrite committed entries.
 *
 * <p><b>Why some messages do not wait.</b> AppendEntries makes no claim about the leader's disk: the leader counts its
 * own copy of an entry only once that copy is durable, so it can write in parallel with its followers (thesis §10.2.1).
 * InstallSnapshot carries only committed, durable state. A vote or pre-vote request is sent early if the log that it
 * describes is already durable; the candidate counts its own vote only after the write. All other messages wait.
 *
 * @param messages the messages that may be sent before the write
 * @param snapshot a received snapshot that must durably replace the state and the entire log, or null
 * @param hardState the term and vote to write, or null if they are unchanged
 * @param entries the entries to write; they replace all stored entries at or after the first one's index
 * @param mayDeferWrite whether only commands were appended, so that the caller need not wait for the disk
 * @param messagesAfterWrite votes, acknowledgements and other messages that may be sent only once the write is durable
 * @param committed the entries to apply to the state machine, in order. A leader's may not be on its own disk yet, and
 *     the caller must not store a state that includes them until they are
 * @param reads the confirmed results of {@link Raft#readIndex}
 * @param snapshotTasks snapshot I/O to run in the background
 * @param transitions the new changes of role, term or leader, in order; for logging and metrics
 * @param votes the new vote requests, decisions and responses; for the election journal
 */
public record Ready(
        List<Envelope> messages,
        @Nullable Snapshot snapshot,
        @Nullable HardState hardState,
        List<LogEntry> entries,
        boolean mayDeferWrite,
        List<Envelope> messagesAfterWrite,
        List<LogEntry> committed,
        List<ReadState> reads,
        List<SnapshotTask> snapshotTasks,
        List<Transition> transitions,
        List<Vote> votes) {

    public boolean needsWrite() {
        return hardState != null || !entries.isEmpty();
    }

    /**
     * A fully received snapshot that must be installed.
     *
     * @param lastIncluded the snapshot's last entry, after which the log restarts
     */
    public record Snapshot(SnapshotTransferId transfer, EntryId lastIncluded) {}

    /**
     * A linearizable read may be served from any state that has applied {@code readIndex}.
     *
     * @param id the ID that was passed to {@link Raft#readIndex}
     */
    public record ReadState(long id, long readIndex) {}
}
