package io.balsa.peer.forward;

import io.balsa.raft.NodeId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Reads and writes the fields of the less frequent requests and results. Enums are encoded by name. */
final class Fields {
    interface Writer {
        void write(DataOutputStream out) throws IOException;
    }

    interface Reader<T> {
        T read(DataInputStream in) throws IOException;
    }

    private Fields() {}

    static byte[] encode(Writer writer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            writer.write(new DataOutputStream(bytes));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    /** Decodes the bytes with {@code reader}. Throws IllegalArgumentException if they are malformed. */
    static <T> T decode(byte[] bytes, Reader<T> reader) {
        try {
            return reader.read(new DataInputStream(new ByteArrayInputStream(bytes)));
        } catch (IOException truncated) {
            throw new IllegalArgumentException("a forwarded message is truncated", truncated);
        }
    }

    /** Writes the head of a result: {@code kind:1 | leader:4 | term:8}. */
    static void writeHead(DataOutputStream out, int kind, @Nullable NodeId leader, long term) throws IOException {
        out.writeByte(kind);
        out.writeInt(leader == null ? 0 : leader.value());
        out.writeLong(term);
    }

    static @Nullable NodeId nodeId(int number) {
        return number == 0 ? null : new NodeId(number);
    }

    static void writeBytes(DataOutputStream out, ByteBuffer buffer) throws IOException {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(buffer.position(), bytes);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    static byte[] readBytes(DataInputStream in) throws IOException {
        return in.readNBytes(in.readInt());
    }
}
