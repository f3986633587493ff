package io.balsa.port.etcd.server;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.balsa.port.etcd.rpc.PartialReply;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.Consumer;

/** A {@link PartialReply} that writes each part as soon as it is added. */
final class ChunkedReply implements PartialReply {
    private final ServerCall<?, ?> call;
    private final ResponseWriter writer;
    private final FieldDescriptor field;
    private final Message tail;
    private boolean first = true;

    ChunkedReply(ServerCall<?, ?> call, ResponseWriter writer, FieldDescriptor field, Message tail) {
        this.call = call;
        this.writer = writer;
        this.field = field;
        this.tail = tail;
    }

    void begin(Message head, int fieldBytes) {
        write(0, out -> writer.wire.beginList(head, field, fieldBytes + tail.getSerializedSize(), out));
    }

    @Override
    public void add(List<? extends Message> elements) {
        write(elements.stream().mapToInt(writer.wire::estimateBytes).sum(), out -> {
            for (Message element : elements) {
                writer.wire.encodeElement(field, element, first, out);
                first = false;
            }
        });
    }

    @Override
    public void end() {
        write(0, out -> writer.wire.endList(tail, out));
        call.finish();
    }

    private void write(int estimate, Consumer<ByteBuf> encode) {
        if (call.isConnected()) {
            ByteBuf out = writer.newBuffer(estimate);
            encode.accept(out);
            writer.write(out);
            call.responded();
        }
    }
}
