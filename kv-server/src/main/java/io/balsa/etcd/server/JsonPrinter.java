package io.balsa.etcd.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.netty.buffer.ByteBuf;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * Writes messages in protobuf's JSON mapping. {@link JsonFormat} encodes base64 one character at a time, so this class
 * writes large values itself, and leaves all other fields to it.
 */
final class JsonPrinter {
    private static final int LARGE_BYTES = 2 << 10;
    /** A multiple of three, so that only the last slice of a value is padded. */
    private static final int SLICE_BYTES = 12 << 10;

    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    private JsonPrinter() {}

    static void write(Message message, ByteBuf out) {
        if (message.getSerializedSize() < LARGE_BYTES) {
            writeText(print(message), out);
            return;
        }
        out.writeByte('{');
        String separator = "";
        for (Map.Entry<FieldDescriptor, Object> entry : message.getAllFields().entrySet()) {
            FieldDescriptor field = entry.getKey();
            if (field.getType() == FieldDescriptor.Type.BYTES
                    || (field.getType() == FieldDescriptor.Type.MESSAGE && !field.isMapField())) {
                writeText(separator + '"' + field.getName() + "\":", out);
                writeValue(entry.getValue(), out);
            } else {
                Message onlyThisField = message.newBuilderForType()
                        .setField(field, entry.getValue())
                        .build();
                writeText(separator + fieldsOf(onlyThisField), out);
            }
            separator = ",";
        }
        out.writeByte('}');
    }

    private static void writeValue(Object value, ByteBuf out) {
        if (value instanceof ByteString bytes) {
            writeBase64(bytes, out);
        } else if (value instanceof List<?> elements) {
            out.writeByte('[');
            for (int i = 0; i < elements.size(); i++) {
                writeText(i == 0 ? "" : ",", out);
                writeValue(elements.get(i), out);
            }
            out.writeByte(']');
        } else {
            write((Message) value, out);
        }
    }

    private static void writeBase64(ByteString bytes, ByteBuf out) {
        out.ensureWritable(bytes.size() / 3 * 4 + 6).writeByte('"');
        for (int at = 0; at < bytes.size(); at += SLICE_BYTES) {
            byte[] slice = bytes.substring(at, Math.min(bytes.size(), at + SLICE_BYTES))
                    .toByteArray();
            out.writeBytes(Base64.getEncoder().encode(slice));
        }
        out.writeByte('"');
    }

    static void writeText(String text, ByteBuf out) {
        out.writeBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns a message's JSON object without its braces. */
    static String fieldsOf(Message message) {
        String object = print(message);
        return object.substring(1, object.length() - 1);
    }

    private static String print(Message message) {
        try {
            return PRINTER.print(message);
        } catch (InvalidProtocolBufferException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
