package io.balsa.port.etcd.server;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.balsa.port.etcd.rpc.EncodedList;
import io.netty.buffer.ByteBuf;

/** An {@link EncodedList} in one direct buffer, whose capacity counts as response memory. */
final class ListBuffer<R extends Message> implements EncodedList<R> {
    private final ServerCall<?, R> call;
    private final ResponseWriter writer;
    private final FieldDescriptor field;
    private final ByteBuf elements;
    private int chargedBytes;

    ListBuffer(ServerCall<?, R> call, ResponseWriter writer, FieldDescriptor field) {
        this.call = call;
        this.writer = writer;
        this.field = field;
        this.elements = writer.newBuffer(256);
    }

    @Override
    public void add(Message element) {
        writer.wire.encodeElement(field, element, size() == 0, elements);
        charge(elements.capacity());
    }

    private void charge(int bytes) {
        if (bytes != chargedBytes) {
            writer.memory.addUnsent(bytes - chargedBytes);
            chargedBytes = bytes;
        }
    }

    @Override
    public int size() {
        return elements.writerIndex();
    }

    @Override
    public void truncate(int size) {
        elements.writerIndex(size);
    }

    @Override
    public void send(R otherFields) {
        if (call.isConnected()) {
            charge(0);
            writer.sendList(otherFields, field, elements);
            call.responded();
        } else {
            discard();
        }
    }

    @Override
    public void discard() {
        charge(0);
        elements.release();
    }
}
