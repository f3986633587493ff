package io.balsa.peer.transport;

import io.balsa.raft.Check;
import io.balsa.raft.Digest;
import io.balsa.raft.EntryId;
import io.balsa.raft.Envelope;
import io.balsa.raft.LogEntry;
import io.balsa.raft.Message;
import io.netty.buffer.ByteBuf;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes Raft messages as {@link Frame}s. In the bodies below, {@code id} is an {@link EntryId} (index, term),
 * {@code digest} a {@link Digest} (index, hash), {@code y} a byte that is 0 or 1, and every other field a long:
 *
 * <pre>
 *   1 PreVote             term | id lastLog
 *   2 PreVoteReply        term | y voteGranted
 *   3 RequestVote         term | id lastLog | y leaderTransfer
 *   4 RequestVoteReply    term | y voteGranted
 *   5 AppendEntries       term | id prevLog | leaderCommit | round | hashRequestIndex | digest majorityDigest |
 *                         entries up to the end of the frame
 *   6 AppendEntriesReply  term | y success | matchIndex | rejectedIndex | id hint | round | leaseGrantNanos |
 *                         digest
 *   7 ReadIndex           term | readId
 *   8 ReadIndexReply      term | readId | readIndex
 *   9 TimeoutNow          term
 *  10 InstallSnapshot     term | transfer | id lastIncluded | offset | y done | data (the rest, not empty)
 *  11 InstallSnapshotReply term | transfer | y accepted | offset | matchIndex
 *  12 LogLost             term | index | length (2) | directory ID
 *
 *   entry:  +-----------+----------+-----------------+---------- - - -----+
 *           | term      | kind (1) | length (4)      | command            |
 *           +-----------+----------+-----------------+---------- - - -----+
 *   kind: 0 a command for the state machine, 1 a membership
 * </pre>
 *
 * <p>Entry indexes are not written, because the entries follow {@code prevLog} without gaps. The sender and recipient
 * are known from the connection's {@link Hello}. Decoding rejects negative numbers (except read IDs and hashes), flags
 * other than 0 and 1, lengths beyond the frame, more than {@link #ENTRIES_MAX} entries, snapshot chunks above
 * {@link #CHUNK_BYTES_MAX} bytes, and trailing bytes.
 */
final class MessageCodec {
    /** The maximum number of entries in one AppendEntries. */
    static final int ENTRIES_MAX = 1 << 16;

    /** The maximum size of the data in one InstallSnapshot. */
    static final int CHUNK_BYTES_MAX = 1 << 20;

    private static final byte PRE_VOTE = 1;
    private static final byte PRE_VOTE_REPLY = 2;
    private static final byte REQUEST_VOTE = 3;
    private static final byte REQUEST_VOTE_REPLY = 4;
    private static final byte APPEND_ENTRIES = 5;
    private static final byte APPEND_ENTRIES_REPLY = 6;
    private static final byte READ_INDEX = 7;
    private static final byte READ_INDEX_REPLY = 8;
    private static final byte TIMEOUT_NOW = 9;
    private static final byte INSTALL_SNAPSHOT = 10;
    private static final byte INSTALL_SNAPSHOT_REPLY = 11;
    private static final byte LOG_LOST = 12;

    private static final int APPEND_ENTRIES_BYTES = 8 * Long.BYTES;
    private static final int INSTALL_SNAPSHOT_BYTES = 5 * Long.BYTES + 1;
    private static final int ENTRY_BYTES = Long.BYTES + 1 + Integer.BYTES;
    private static final int SMALL_BODY_BYTES_MAX = 9 * Long.BYTES + 1;

    private MessageCodec() {}

    /**
     * Returns the size of the message's frame including its prefix, or an upper bound for small fixed-size messages.
     */
    static int frameBytesMax(Message message) {
        return switch (message) {
            case Message.AppendEntries append -> appendFrameBytes(append);
            case Message.InstallSnapshot install -> {
                int dataBytes = install.data().remaining();
                Check.that(dataBytes > 0 && dataBytes <= CHUNK_BYTES_MAX, "invalid chunk size of %d bytes", dataBytes);
                yield Frame.HEADER_BYTES + INSTALL_SNAPSHOT_BYTES + dataBytes;
            }
            case Message.LogLost notice ->
                Frame.HEADER_BYTES + SMALL_BODY_BYTES_MAX + notice.directoryId().length();
            case Message.PreVote _,
                    Message.PreVoteReply _,
                    Message.RequestVote _,
                    Message.RequestVoteReply _,
                    Message.AppendEntriesReply _,
                    Message.InstallSnapshotReply _,
                    Message.ReadIndex _,
                    Message.ReadIndexReply _,
                    Message.TimeoutNow _ -> Frame.HEADER_BYTES + SMALL_BODY_BYTES_MAX;
        };
    }

    private static int appendFrameBytes(Message.AppendEntries append) {
        long bytes = Frame.HEADER_BYTES + APPEND_ENTRIES_BYTES;
        for (LogEntry entry : append.entries()) {
            bytes += ENTRY_BYTES + entry.command().remaining();
        }
        Check.that(
                bytes <= Frame.LENGTH_MAX && append.entries().size() <= ENTRIES_MAX,
                "%d entries of %d bytes in one AppendEntries; at most %d entries and %d bytes can be sent",
                append.entries().size(),
                bytes,
                ENTRIES_MAX,
                Frame.LENGTH_MAX);
        return (int) bytes;
    }

    /** Appends the message's frame to {@code out}, which must have capacity for {@link #frameBytesMax} bytes. */
    static void encode(Envelope envelope, ByteBuf out) {
        new Encoder(out).write(envelope.message());
    }

    /**
     * Decodes a frame that {@link FrameReader} has verified. Commands are copied, so log entries do not retain the
     * frame's buffer.
     *
     * @param frame the bytes from the version byte to the end of the body
     */
    static Message decode(ByteBuffer frame) throws MalformedFrameException {
        try {
            byte version = frame.get();
            if (version != Frame.VERSION) {
                throw new MalformedFrameException(
                        "unsupported protocol version " + version + "; this server uses version " + Frame.VERSION);
            }
            Message message = body(frame.get(), frame);
            if (frame.hasRemaining()) {
                throw new MalformedFrameException(frame.remaining() + " bytes left over after " + name(message));
            }
            return message;
        } catch (BufferUnderflowException tooShort) {
            throw new MalformedFrameException("the message is truncated");
        }
    }

    private static Message body(byte kind, ByteBuffer in) throws MalformedFrameException {
        return switch (kind) {
            case PRE_VOTE -> new Message.PreVote(number(in), entryId(in));
            case PRE_VOTE_REPLY -> new Message.PreVoteReply(number(in), flag(in));
            case REQUEST_VOTE -> new Message.RequestVote(number(in), entryId(in), flag(in));
            case REQUEST_VOTE_REPLY -> new Message.RequestVoteReply(number(in), flag(in));
            case APPEND_ENTRIES -> appendEntries(in);
            case APPEND_ENTRIES_REPLY ->
                new Message.AppendEntriesReply(
                        number(in), flag(in), number(in), number(in), entryId(in), number(in), number(in), digest(in));
            case READ_INDEX -> new Message.ReadIndex(number(in), in.getLong());
            case READ_INDEX_REPLY -> new Message.ReadIndexReply(number(in), in.getLong(), number(in));
            case TIMEOUT_NOW -> new Message.TimeoutNow(number(in));
            case INSTALL_SNAPSHOT -> installSnapshot(in);
            case INSTALL_SNAPSHOT_REPLY ->
                new Message.InstallSnapshotReply(number(in), number(in), flag(in), number(in), number(in));
            case LOG_LOST -> new Message.LogLost(number(in), number(in), directoryId(in));
            default -> throw new MalformedFrameException("unknown message type " + kind);
        };
    }

    private static Message appendEntries(ByteBuffer in) throws MalformedFrameException {
        long term = number(in);
        EntryId prevLog = entryId(in);
        long leaderCommit = number(in);
        long round = number(in);
        long askedIndex = number(in);
        Digest agreed = digest(in);
        List<LogEntry> entries = new ArrayList<>();
        long index = prevLog.index();
        while (in.hasRemaining()) {
            if (entries.size() == ENTRIES_MAX || index == Long.MAX_VALUE) {
                throw new MalformedFrameException("AppendEntries after " + prevLog + " has more than " + ENTRIES_MAX
                        + " entries or exceeds the maximum index");
            }
            long entryTerm = number(in);
            LogEntry.Kind kind = kind(in);
            int length = in.getInt();
            if (length < 0 || length > in.remaining()) {
                throw new MalformedFrameException("invalid command length of " + Integer.toUnsignedString(length)
                        + " bytes; " + in.remaining() + " bytes remain in the frame");
            }
            byte[] command = new byte[length];
            in.get(command);
            index++;
            entries.add(entry(index, entryTerm, kind, ByteBuffer.wrap(command)));
        }
        return new Message.AppendEntries(term, prevLog, List.copyOf(entries), leaderCommit, round, askedIndex, agreed);
    }

    private static Message installSnapshot(ByteBuffer in) throws MalformedFrameException {
        long term = number(in);
        long transfer = number(in);
        EntryId lastIncluded = entryId(in);
        long offset = number(in);
        boolean done = flag(in);
        int length = in.remaining();
        if (length == 0 || length > CHUNK_BYTES_MAX || offset > Long.MAX_VALUE - length) {
            throw new MalformedFrameException("invalid chunk of " + length + " bytes at offset " + offset
                    + "; the size must be 1 to " + CHUNK_BYTES_MAX + " bytes");
        }
        byte[] data = new byte[length];
        in.get(data);
        return new Message.InstallSnapshot(term, transfer, lastIncluded, offset, ByteBuffer.wrap(data), done);
    }

    private static LogEntry.Kind kind(ByteBuffer in) throws MalformedFrameException {
        byte number = in.get();
        LogEntry.Kind kind = LogEntry.Kind.of(number);
        if (kind == null) {
            throw new MalformedFrameException("unknown entry type " + number);
        }
        return kind;
    }

    /** Creates a log entry. Validates a membership entry here, because the Raft core assumes that it can be decoded. */
    private static LogEntry entry(long index, long term, LogEntry.Kind kind, ByteBuffer command)
            throws MalformedFrameException {
        LogEntry entry = new LogEntry(index, term, kind, command);
        if (kind == LogEntry.Kind.MEMBERSHIP) {
            try {
                var _ = entry.membership();
            } catch (IllegalArgumentException malformed) {
                throw new MalformedFrameException(String.valueOf(malformed.getMessage()));
            }
        }
        return entry;
    }

    private static long number(ByteBuffer in) throws MalformedFrameException {
        long number = in.getLong();
        if (number < 0) {
            throw new MalformedFrameException("invalid term, index or round " + number);
        }
        return number;
    }

    private static boolean flag(ByteBuffer in) throws MalformedFrameException {
        byte flag = in.get();
        if (flag != 0 && flag != 1) {
            throw new MalformedFrameException("invalid flag " + flag + "; expected 0 or 1");
        }
        return flag == 1;
    }

    private static String directoryId(ByteBuffer in) {
        byte[] bytes = new byte[Short.toUnsignedInt(in.getShort())];
        in.get(bytes);
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static EntryId entryId(ByteBuffer in) throws MalformedFrameException {
        return new EntryId(number(in), number(in));
    }

    private static Digest digest(ByteBuffer in) throws MalformedFrameException {
        return new Digest(number(in), in.getLong());
    }

    private static String name(Message message) {
        return message.getClass().getSimpleName();
    }

    /** Appends the frames of messages to a buffer. */
    private record Encoder(ByteBuf out) {
        void write(Message message) {
            int start = Frame.begin(out, kind(message));
            out.writeLong(message.term());
            switch (message) {
                case Message.PreVote request -> entryId(request.lastLog());
                case Message.PreVoteReply reply -> out.writeBoolean(reply.voteGranted());
                case Message.RequestVote request -> {
                    entryId(request.lastLog());
                    out.writeBoolean(request.leaderTransfer());
                }
                case Message.RequestVoteReply reply -> out.writeBoolean(reply.voteGranted());
                case Message.AppendEntries request -> appendEntries(request);
                case Message.AppendEntriesReply reply -> appendEntriesReply(reply);
                case Message.InstallSnapshot request -> installSnapshot(request);
                case Message.InstallSnapshotReply reply -> {
                    out.writeLong(reply.transfer()).writeBoolean(reply.accepted());
                    out.writeLong(reply.offset()).writeLong(reply.matchIndex());
                }
                case Message.ReadIndex request -> out.writeLong(request.id());
                case Message.ReadIndexReply reply -> out.writeLong(reply.id()).writeLong(reply.readIndex());
                case Message.TimeoutNow _ -> {}
                case Message.LogLost notice -> {
                    byte[] directoryId = notice.directoryId().getBytes(StandardCharsets.ISO_8859_1);
                    out.writeLong(notice.index()).writeShort(directoryId.length).writeBytes(directoryId);
                }
            }
            Frame.end(out, start);
        }

        private static byte kind(Message message) {
            return switch (message) {
                case Message.PreVote _ -> PRE_VOTE;
                case Message.PreVoteReply _ -> PRE_VOTE_REPLY;
                case Message.RequestVote _ -> REQUEST_VOTE;
                case Message.RequestVoteReply _ -> REQUEST_VOTE_REPLY;
                case Message.AppendEntries _ -> APPEND_ENTRIES;
                case Message.AppendEntriesReply _ -> APPEND_ENTRIES_REPLY;
                case Message.InstallSnapshot _ -> INSTALL_SNAPSHOT;
                case Message.InstallSnapshotReply _ -> INSTALL_SNAPSHOT_REPLY;
                case Message.ReadIndex _ -> READ_INDEX;
                case Message.ReadIndexReply _ -> READ_INDEX_REPLY;
                case Message.TimeoutNow _ -> TIMEOUT_NOW;
                case Message.LogLost _ -> LOG_LOST;
            };
        }

        private void appendEntries(Message.AppendEntries request) {
            entryId(request.prevLog());
            out.writeLong(request.leaderCommit()).writeLong(request.round()).writeLong(request.hashRequestIndex());
            digest(request.majorityDigest());
            long index = request.prevLog().index();
            for (LogEntry entry : request.entries()) {
                index++;
                Check.that(entry.index() == index, "found entry %d, expected index %d", entry.index(), index);
                out.writeLong(entry.term()).writeByte(entry.kind().code);
                out.writeInt(entry.command().remaining());
                out.writeBytes(entry.command().duplicate());
            }
        }

        private void appendEntriesReply(Message.AppendEntriesReply reply) {
            out.writeBoolean(reply.success()).writeLong(reply.matchIndex()).writeLong(reply.rejectedIndex());
            entryId(reply.hint());
            out.writeLong(reply.round()).writeLong(reply.leaseGrantNanos());
            digest(reply.digest());
        }

        private void installSnapshot(Message.InstallSnapshot request) {
            out.writeLong(request.transfer());
            entryId(request.lastIncluded());
            out.writeLong(request.offset()).writeBoolean(request.done());
            out.writeBytes(request.data().duplicate());
        }

        private void digest(Digest digest) {
            out.writeLong(digest.index()).writeLong(digest.hash());
        }

        private void entryId(EntryId id) {
            out.writeLong(id.index()).writeLong(id.term());
        }
    }
}
