package io.balsa.report.elections;

import io.balsa.raft.NodeId;
import io.balsa.raft.Vote;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes election records for storage and for other servers. Field sizes are in bytes.
 *
 * <pre>
 *   list      version:1 | count:4 | election, election, …
 *   election  the fields of {@link Election} in order: numbers and times:8, server IDs:4 (0 for none),
 *             trigger (a string), attempts:4, then count:2 | vote, vote, …
 *   vote      term:8 | candidate:4 | voter:4 | preVote:1 | verdict (a string)
 *   string    length:2 | ASCII
 * </pre>
 *
 * <p>What this format lacks is carried by {@link Supplements}.
 */
public final class ElectionCodec {
    private static final int VERSION = 1;

    private ElectionCodec() {}

    public static byte[] encode(List<Election> complete) {
        List<Election> elections = Supplements.split(complete);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256 * elections.size() + 8);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            out.writeInt(elections.size());
            for (Election election : elections) {
                write(out, election);
            }
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
        return bytes.toByteArray();
    }

    private static void write(DataOutputStream out, Election election) throws IOException {
        out.writeLong(election.number());
        writeNode(out, election.node());
        out.writeLong(election.term());
        out.writeLong(election.atMillis());
        out.writeUTF(election.trigger().name());
        writeNode(out, election.previousLeader());
        out.writeLong(election.previousTerm());
        writeNode(out, election.leader());
        out.writeLong(election.heartbeatAgeMillis());
        out.writeLong(election.pauseMillis());
        out.writeLong(election.commitMillis());
        out.writeLong(election.durationMillis());
        out.writeLong(election.leaderlessMillis());
        out.writeInt(election.attempts());
        out.writeShort(election.votes().size());
        for (Vote vote : election.votes()) {
            out.writeLong(vote.term());
            writeNode(out, vote.candidate());
            writeNode(out, vote.voter());
            out.writeBoolean(vote.preVote());
            out.writeUTF(vote.verdict().name());
        }
    }

    private static void writeNode(DataOutputStream out, @Nullable NodeId node) throws IOException {
        out.writeInt(node == null ? 0 : node.value());
    }

    /** Decodes the output of {@link #encode}, and throws IllegalArgumentException if it is malformed. */
    public static List<Election> decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            int version = in.readUnsignedByte();
            if (version != VERSION) {
                throw new IllegalArgumentException(
                        "unsupported election record version " + version + "; this server supports version " + VERSION);
            }
            int count = in.readInt();
            if (count < 0 || count > bytes.length) {
                throw new IllegalArgumentException(
                        "invalid election count " + count + " for " + bytes.length + " bytes");
            }
            List<Election> elections = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                elections.add(read(in));
            }
            if (in.read() >= 0) {
                throw new IllegalArgumentException("unexpected bytes after " + count + " election records");
            }
            return Supplements.merge(elections);
        } catch (IOException truncated) {
            throw new IllegalArgumentException("an election record is truncated", truncated);
        }
    }

    private static Election read(DataInputStream in) throws IOException {
        return new Election(
                in.readLong(),
                node(in),
                in.readLong(),
                in.readLong(),
                Election.Trigger.valueOf(in.readUTF()),
                nodeOrNull(in),
                in.readLong(),
                nodeOrNull(in),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readLong(),
                in.readInt(),
                votes(in),
                null);
    }

    private static List<Vote> votes(DataInputStream in) throws IOException {
        int count = in.readUnsignedShort();
        List<Vote> votes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            votes.add(
                    new Vote(in.readLong(), node(in), node(in), in.readBoolean(), Vote.Verdict.valueOf(in.readUTF())));
        }
        return votes;
    }

    private static NodeId node(DataInputStream in) throws IOException {
        NodeId node = nodeOrNull(in);
        if (node == null) {
            throw new IllegalArgumentException("an election record lacks a server ID");
        }
        return node;
    }

    private static @Nullable NodeId nodeOrNull(DataInputStream in) throws IOException {
        int value = in.readInt();
        if (value < 0) {
            throw new IllegalArgumentException("invalid server ID " + value);
        }
        return value == 0 ? null : new NodeId(value);
    }
}
