package io.balsa.raft;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The RPCs of the Raft paper (Figure 2) and thesis. Requests and responses are separate one-way messages. Each type has
 * a case in {@link RaftRole#receive}, so a new type does not compile until the roles handle it.
 */
public sealed interface Message {
    /** Returns the sender's current term or, for a pre-vote, the term in which the candidate would campaign. */
    long term();

    /**
     * Returns whether this message counts towards a quorum. Such a message depends on the sender's disk, so it
     * counts only if it comes from the data directory recorded in the membership.
     */
    default boolean dependsOnSenderDisk() {
        return switch (this) {
            case AppendEntriesReply _, PreVoteReply _, RequestVoteReply _, InstallSnapshotReply _, ReadIndex _ -> true;
            case PreVote _,
                    RequestVote _,
                    AppendEntries _,
                    InstallSnapshot _,
                    ReadIndexReply _,
                    TimeoutNow _,
                    LogLost _ -> false;
        };
    }

    /** Asks whether the recipient would vote for the sender in {@code term}. Changes no term or vote (thesis §9.6). */
    record PreVote(long term, EntryId lastLog) implements Message {}

    /**
     * The response to {@link PreVote}.
     *
     * @param term the requested term if the pre-vote is granted, otherwise the voter's current term
     */
    record PreVoteReply(long term, boolean voteGranted) implements Message {}

    /**
     * Invoked by candidates to gather votes (§5.2).
     *
     * @param leaderTransfer whether the leader requested this election, in which case voters do not reject it for
     *     having an active leader (thesis §3.10)
     */
    record RequestVote(long term, EntryId lastLog, boolean leaderTransfer) implements Message {}

    record RequestVoteReply(long term, boolean voteGranted) implements Message {}

    /**
     * Invoked by the leader to replicate entries (§5.3); without entries it is a heartbeat (§5.2).
     *
     * @param round the leader's heartbeat round in this term; the response echoes it to confirm reads (thesis §6.4)
     * @param hashRequestIndex the index for which the leader requests the follower's state hash, or 0 for none
     * @param majorityDigest the latest digest that a majority of the voters reported, or {@link Digest#NONE}
     */
    record AppendEntries(
            long term,
            EntryId prevLog,
            List<LogEntry> entries,
            long leaderCommit,
            long round,
            long hashRequestIndex,
            Digest majorityDigest)
            implements Message {
        /** Creates a request that neither asks for nor carries a state hash. */
        public AppendEntries(long term, EntryId prevLog, List<LogEntry> entries, long leaderCommit, long round) {
            this(term, prevLog, entries, leaderCommit, round, 0, Digest.NONE);
        }
    }

    /**
     * The response to {@link AppendEntries}.
     *
     * @param matchIndex on success, the index up to which the logs match
     * @param rejectedIndex on failure, the request's previous log index, which identifies the failed attempt; 0 if the
     *     request had a stale term
     * @param hint on failure, the follower's last entry that may still match. The leader resumes from its own last
     *     entry at or before {@code hint.index()} whose term is at most {@code hint.term()} (end of §5.3)
     * @param round the request's heartbeat round; 0 if the request had a stale term
     * @param leaseGrantNanos the duration of the follower's lease grant, counted from when it received the request; see
     *     {@link ReadLeases}
     * @param digest the follower's state hash at the latest requested index for which it has one
     */
    record AppendEntriesReply(
            long term,
            boolean success,
            long matchIndex,
            long rejectedIndex,
            EntryId hint,
            long round,
            long leaseGrantNanos,
            Digest digest)
            implements Message {
        /** Creates a response without a state hash. */
        public AppendEntriesReply(
                long term,
                boolean success,
                long matchIndex,
                long rejectedIndex,
                EntryId hint,
                long round,
                long leaseGrantNanos) {
            this(term, success, matchIndex, rejectedIndex, hint, round, leaseGrantNanos, Digest.NONE);
        }

        /** Creates a response without a state hash or a lease grant. */
        public AppendEntriesReply(
                long term, boolean success, long matchIndex, long rejectedIndex, EntryId hint, long round) {
            this(term, success, matchIndex, rejectedIndex, hint, round, 0);
        }

        /** Returns this response, without acknowledging any entry after {@code index}. */
        AppendEntriesReply upTo(long index) {
            return new AppendEntriesReply(
                    term, success, Math.min(matchIndex, index), rejectedIndex, hint, round, leaseGrantNanos, digest);
        }
    }

    /**
     * Invoked by the leader to send a snapshot chunk to a follower that needs compacted entries (§7). Heartbeats
     * continue during the transfer.
     *
     * @param transfer the number of the transfer, unique within the term
     * @param lastIncluded the snapshot replaces all entries up to and including this one
     * @param offset the byte offset of this chunk in the transfer
     * @param data the bytes of the chunk; not empty
     * @param done whether this is the last chunk
     */
    record InstallSnapshot(long term, long transfer, EntryId lastIncluded, long offset, ByteBuffer data, boolean done)
            implements Message {
        public InstallSnapshot {
            data = data.isReadOnly() ? data : data.asReadOnlyBuffer();
        }

        public SnapshotTransferId transferId() {
            return new SnapshotTransferId(term, transfer);
        }

        @Override
        public String toString() {
            return "InstallSnapshot[term=" + term + ", transfer=" + transfer + ", lastIncluded=" + lastIncluded
                    + ", offset=" + offset + ", " + data.remaining() + " bytes, done=" + done + "]";
        }
    }

    /**
     * The response to {@link InstallSnapshot}.
     *
     * @param transfer the request's transfer number; 0 if the request had a stale term
     * @param accepted false if the follower lacks or could not use the earlier chunks, so that a new transfer is needed
     * @param offset the number of contiguous bytes of this transfer that the follower has stored
     * @param matchIndex the index up to which the logs match if the snapshot was installed or not needed, otherwise 0
     */
    record InstallSnapshotReply(long term, long transfer, boolean accepted, long offset, long matchIndex)
            implements Message {}

    /**
     * A follower asks the leader for a read index, so that it can serve linearizable reads itself (thesis §6.4).
     *
     * @param id a request ID that the follower never reuses, even after a restart
     */
    record ReadIndex(long term, long id) implements Message {}

    /**
     * The response to {@link ReadIndex}, sent once leadership is confirmed.
     *
     * @param readIndex the index that the follower must apply before it serves the read
     */
    record ReadIndexReply(long term, long id, long readIndex) implements Message {}

    /** Tells the target of a leadership transfer to start an election immediately (thesis §3.10). */
    record TimeoutNow(long term) implements Message {}

    /**
     * Tells a follower that it lacks an entry that it has acknowledged; see {@link LogLossDetector}.
     *
     * @param directoryId the data directory that has lost the entry; a delayed message must not affect its successor
     */
    record LogLost(long term, long index, String directoryId) implements Message {}
}
