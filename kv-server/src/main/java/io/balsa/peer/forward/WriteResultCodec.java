package io.balsa.peer.forward;

import io.balsa.kv.Outcome;
import io.balsa.kv.codec.OutcomeCodec;
import io.balsa.node.Refusal;
import io.balsa.node.Uncertainty;
import io.balsa.node.WriteResult;
import io.balsa.raft.NodeId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the result of a forwarded write for the follower that forwarded it. Field sizes are in bytes.
 *
 * <pre>
 *   kind:1 = 1  Applied     index:8 | term:8 | outcome (OutcomeCodec), to the end
 *   kind:1 = 2  NotApplied  reason:text | leader:4 (0 if unknown) | term:8
 *   kind:1 = 3  Unknown     the same fields as kind 2
 *   kind:1 = 4  Applied     index:8 | term:8 | revision:8 | known:1      (Outcome.Denied)
 *   kind:1 = 5  Applied     index:8 | term:8 | revision:8 | result:text  (Outcome.AccessChanged)
 *
 *   text        length:2 | ASCII
 * </pre>
 */
final class WriteResultCodec {
    private static final byte APPLIED = 1;
    private static final byte NOT_APPLIED = 2;
    private static final byte UNKNOWN = 3;
    private static final byte DENIED = 4;
    private static final byte ACCESS_CHANGED = 5;

    private WriteResultCodec() {}

    static byte[] encode(WriteResult result) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            switch (result) {
                case WriteResult.Applied(Outcome.Denied denied, long index, long term) -> {
                    out.writeByte(DENIED);
                    out.writeLong(index);
                    out.writeLong(term);
                    out.writeLong(denied.revision());
                    out.writeBoolean(denied.authenticated());
                }
                case WriteResult.Applied(Outcome.AccessChanged changed, long index, long term) -> {
                    out.writeByte(ACCESS_CHANGED);
                    out.writeLong(index);
                    out.writeLong(term);
                    out.writeLong(changed.revision());
                    out.writeUTF(changed.result().name());
                }
                case WriteResult.Applied(Outcome outcome, long index, long term) -> {
                    out.writeByte(APPLIED);
                    out.writeLong(index);
                    out.writeLong(term);
                    out.write(OutcomeCodec.toBytes(outcome));
                }
                case WriteResult.NotApplied refused ->
                    refusal(out, NOT_APPLIED, refused.reason(), refused.leader(), refused.term());
                case WriteResult.Unknown unknown ->
                    refusal(out, UNKNOWN, unknown.reason(), unknown.leader(), unknown.term());
            }
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        }
        return bytes.toByteArray();
    }

    private static void refusal(DataOutputStream out, byte kind, Enum<?> reason, @Nullable NodeId leader, long term)
            throws IOException {
        out.writeByte(kind);
        out.writeUTF(reason.name());
        out.writeInt(leader == null ? 0 : leader.value());
        out.writeLong(term);
    }

    /**
     * Decodes the output of {@link #encode}. Throws IllegalArgumentException if it is malformed or uses a format of a
     * newer release.
     */
    static WriteResult decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            byte kind = in.readByte();
            return switch (kind) {
                case APPLIED -> {
                    long index = in.readLong();
                    long term = in.readLong();
                    yield new WriteResult.Applied(
                            outcome(ByteBuffer.wrap(bytes).position(bytes.length - in.available())), index, term);
                }
                case NOT_APPLIED ->
                    new WriteResult.NotApplied(Refusal.valueOf(in.readUTF()), leader(in.readInt()), in.readLong());
                case UNKNOWN ->
                    new WriteResult.Unknown(Uncertainty.valueOf(in.readUTF()), leader(in.readInt()), in.readLong());
                case DENIED -> {
                    long index = in.readLong();
                    long term = in.readLong();
                    yield new WriteResult.Applied(new Outcome.Denied(in.readLong(), in.readBoolean()), index, term);
                }
                case ACCESS_CHANGED -> {
                    long index = in.readLong();
                    long term = in.readLong();
                    Outcome changed = new Outcome.AccessChanged(
                            in.readLong(), Outcome.AccessChanged.Result.valueOf(in.readUTF()));
                    yield new WriteResult.Applied(changed, index, term);
                }
                default -> throw new IllegalArgumentException("unknown write result type " + kind);
            };
        } catch (IOException truncated) {
            throw new IllegalArgumentException("a write result is truncated", truncated);
        }
    }

    private static Outcome outcome(ByteBuffer bytes) {
        try {
            return OutcomeCodec.decode(bytes);
        } catch (AssertionError unknownOutcome) { // The bytes come from a peer, so this is bad input, not a local bug.
            throw new IllegalArgumentException("a write result has an unknown outcome type", unknownOutcome);
        }
    }

    private static @Nullable NodeId leader(int number) {
        return number == 0 ? null : new NodeId(number);
    }
}
