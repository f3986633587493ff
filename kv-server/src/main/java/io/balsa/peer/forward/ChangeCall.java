package io.balsa.peer.forward;

import io.balsa.node.ChangeResult;
import io.balsa.node.Node;
import io.balsa.node.Refusal;
import io.balsa.node.Uncertainty;
import io.balsa.raft.Member;
import io.balsa.raft.MembershipChange;
import io.balsa.raft.MembershipCodec;
import io.balsa.raft.NodeId;
import io.balsa.raft.Proposal;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A forwarded {@link Node#change}. Its numeric {@code argument()} is the expected membership revision. */
final class ChangeCall extends Call<ChangeResult> {
    private static final int ADD = 1;
    private static final int REMOVE = 2;
    private static final int PROMOTE = 3;

    private static final int CHANGED = 1;
    private static final int REJECTED = 2;
    private static final int NOT_APPLIED = 3;
    private static final int UNKNOWN = 4;

    private final MembershipChange change;
    private final long expectedRevision;
    private final ByteBuffer body;

    /** Creates the call. Throws IllegalArgumentException for a kind of change that only the leader itself initiates. */
    ChangeCall(MembershipChange change, long expectedRevision, long timeoutMillis, Consumer<ChangeResult> reply) {
        super(CHANGE, timeoutMillis, reply);
        this.change = change;
        this.expectedRevision = expectedRevision;
        this.body = ByteBuffer.wrap(Fields.encode(out -> writeChange(out, change)));
    }

    @Override
    long argument() {
        return expectedRevision;
    }

    @Override
    ByteBuffer body() {
        return body;
    }

    private static void writeChange(DataOutputStream out, MembershipChange change) throws IOException {
        switch (change) {
            case MembershipChange.Add add -> {
                out.writeByte(ADD);
                out.writeInt(add.learner().id().value());
                out.writeBoolean(add.learner().role() == Member.Role.JOINING);
                out.writeUTF(add.learner().directoryId());
                out.writeUTF(add.learner().address());
            }
            case MembershipChange.Remove remove -> {
                out.writeByte(REMOVE);
                out.writeInt(remove.server().value());
            }
            case MembershipChange.Promote promote -> {
                out.writeByte(PROMOTE);
                out.writeInt(promote.server().value());
            }
            case MembershipChange.ChangeAddress _,
                    MembershipChange.RequireCommandVersion _,
                    MembershipChange.AssignClusterUuid _ ->
                throw new IllegalArgumentException(change + " cannot be forwarded");
        }
    }

    static MembershipChange readChange(DataInputStream in) throws IOException {
        int form = in.readByte();
        NodeId server = new NodeId(in.readInt());
        return switch (form) {
            case ADD ->
                new MembershipChange.Add(new Member(
                        server,
                        in.readBoolean() ? Member.Role.JOINING : Member.Role.LEARNER,
                        in.readUTF(),
                        in.readUTF()));
            case REMOVE -> new MembershipChange.Remove(server);
            case PROMOTE -> new MembershipChange.Promote(server);
            default -> throw new IllegalArgumentException("unknown membership change type " + form);
        };
    }

    @Override
    void runOn(Node node, long timeoutMillis, Consumer<ChangeResult> then) {
        node.change(change, expectedRevision, timeoutMillis, then);
    }

    static byte[] encode(ChangeResult result) {
        return Fields.encode(out -> {
            switch (result) {
                case ChangeResult.Changed changed -> {
                    Fields.writeHead(out, CHANGED, changed.leader(), changed.term());
                    out.writeLong(changed.membership().revision());
                    Fields.writeBytes(out, MembershipCodec.encode(changed.membership()));
                }
                case ChangeResult.Rejected rejected -> {
                    Fields.writeHead(out, REJECTED, rejected.leader(), rejected.term());
                    out.writeUTF(rejected.proposal().reason().name());
                    out.writeUTF(rejected.proposal().detail());
                    out.writeLong(rejected.proposal().revision());
                }
                case ChangeResult.NotApplied refused -> {
                    Fields.writeHead(out, NOT_APPLIED, refused.leader(), refused.term());
                    out.writeUTF(refused.reason().name());
                }
                case ChangeResult.Unknown unknown -> {
                    Fields.writeHead(out, UNKNOWN, unknown.leader(), unknown.term());
                    out.writeUTF(unknown.reason().name());
                }
            }
        });
    }

    @Override
    ChangeResult decode(byte[] result) {
        return Fields.decode(result, in -> {
            int form = in.readByte();
            NodeId leader = Fields.nodeId(in.readInt());
            long term = in.readLong();
            return switch (form) {
                case CHANGED ->
                    new ChangeResult.Changed(
                            MembershipCodec.decode(in.readLong(), ByteBuffer.wrap(Fields.readBytes(in))), leader, term);
                case REJECTED ->
                    new ChangeResult.Rejected(
                            new Proposal.Rejected(Proposal.Reason.valueOf(in.readUTF()), in.readUTF(), in.readLong()),
                            leader,
                            term);
                case NOT_APPLIED -> new ChangeResult.NotApplied(Refusal.valueOf(in.readUTF()), leader, term);
                case UNKNOWN -> new ChangeResult.Unknown(Uncertainty.valueOf(in.readUTF()), leader, term);
                default -> throw new IllegalArgumentException("unknown membership result type " + form);
            };
        });
    }

    @Override
    @Nullable
    Refusal refusal(ChangeResult result) {
        return result instanceof ChangeResult.NotApplied refused ? refused.reason() : null;
    }

    @Override
    public ChangeResult notApplied(Refusal reason, @Nullable NodeId leader, long term) {
        return new ChangeResult.NotApplied(reason, leader, term);
    }

    @Override
    public ChangeResult unknown(Uncertainty reason, @Nullable NodeId leader, long term) {
        return new ChangeResult.Unknown(reason, leader, term);
    }
}
