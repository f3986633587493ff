package io.balsa.tools.limits;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.balsa.kv.Key;
import io.balsa.port.etcd.rpc.Method;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;

/**
 * One expensive request body of a method. They are derived from the protobuf descriptors, so that no field is left out.
 *
 * @param name what is special about it
 * @param grpc the body with gRPC's framing
 * @param json the body for the gateway
 */
record RequestShape(String name, ByteString grpc, ByteString json) {
    /** The key, lock or election that requests name. Their ranges end at {@code zzz…}. */
    static final String KEY = "zz/key";

    /** Within the size limit both as raw bytes and in base64. */
    private static final int FIELD_BYTES = 1_500_000;

    private static final int STREAM_FIELD_BYTES = 11_000;

    /** Just below the limit of a gRPC message. */
    private static final int MESSAGE_BYTES = 2_000_000;

    private static final int STREAM_MESSAGE_BYTES = 15_000;

    /** Returns an ordinary request, and one for each field at its largest. */
    static List<RequestShape> wellFormed(Method<?, ?> method) {
        boolean stream = method.kind() == Method.Kind.BIDIRECTIONAL;
        Descriptor type = method.request().getDescriptorForType();
        RequestShape ordinary = of("ordinary", ordinary(type));
        List<RequestShape> shapes = new ArrayList<>(List.of(ordinary));
        variants(type, stream ? STREAM_FIELD_BYTES : FIELD_BYTES, Set.of(type))
                .forEach((name, message) -> shapes.add(of(name, message)));
        FieldDescriptor password = type.findFieldByName("password");
        if (password != null) {
            shapes.add(of(
                    "another password",
                    ordinary(type).toBuilder()
                            .setField(password, "p".repeat(1_024))
                            .build()));
        }
        FieldDescriptor key = type.findFieldByName("key");
        if (key != null) {
            ByteString longest = ByteString.copyFromUtf8(KEY + "z".repeat(Key.BYTES_MAX - KEY.length()));
            shapes.add(of(
                    "longest key",
                    ordinary(type).toBuilder().setField(key, longest).build()));
        }
        if (stream) {
            shapes.add(new RequestShape(
                    "many messages", repeat(ordinary.grpc, FIELD_BYTES), repeat(ordinary.json, FIELD_BYTES)));
        }
        return shapes;
    }

    /** Returns requests that are expensive to parse, and that no client library sends. */
    static List<RequestShape> malformed(Method<?, ?> method) {
        int messageBytes = method.kind() == Method.Kind.BIDIRECTIONAL ? STREAM_MESSAGE_BYTES : MESSAGE_BYTES;
        Descriptor type = method.request().getDescriptorForType();
        Message ordinary = ordinary(type);
        List<RequestShape> shapes = new ArrayList<>();

        shapes.add(raw(
                "unknown fields",
                ordinary.toByteString().concat(hex("f80101", messageBytes)),
                "{" + text("\"a\":0,", messageBytes) + "\"b\":0}"));
        shapes.add(raw(
                "one unknown field",
                hex("fa01", 2).concat(hex("ff7f", 2)).concat(hex("00", Math.min(messageBytes, 0x3fff))),
                "{\"a\":\"" + text("b", messageBytes) + "\"}"));
        shapes.add(raw(
                "deep nesting",
                hex("fb01", messageBytes),
                "{\"a\":" + "[".repeat(199) + text("0,", messageBytes) + "0" + "]".repeat(199) + "}"));
        shapes.add(raw("too large", hex("f80101", 3_200_000), "{\"a\":\"" + text("b", 3_200_000) + "\"}"));
        RequestShape largest = shapes.get(0);
        shapes.add(new RequestShape("gzip", gzip(largest.grpc.substring(5)), largest.json));
        for (FieldDescriptor field : type.getFields()) {
            if (field.getJavaType() == FieldDescriptor.JavaType.LONG) {
                shapes.add(raw(
                        "a long number in " + field.getName(),
                        hex("08", 1).concat(hex("ff", messageBytes)),
                        "{\"" + field.getName() + "\":\"" + text("7", messageBytes) + "\"}"));
            } else if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                ByteString tag = ByteString.copyFrom(new byte[] {(byte) (field.getNumber() << 3 | 2), 0});
                shapes.add(raw(
                        "empty messages in " + field.getName(),
                        repeat(tag, messageBytes),
                        "{\"" + field.getName() + "\":[" + text("{},", messageBytes) + "{}]}"));
            }
        }

        return shapes;
    }

    /** Returns a valid request, so that variants of it are not rejected for an unrelated field. */
    private static Message ordinary(Descriptor type) {
        Message.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            switch (field.getName()) {
                case "key", "name", "user", "role", "password" ->
                    message.setField(
                            field,
                            field.getJavaType() == FieldDescriptor.JavaType.STRING
                                    ? "zz"
                                    : ByteString.copyFromUtf8(KEY));
                case "limit" -> message.setField(field, 1L);
                case "create_request", "leader", "perm" -> message.setField(field, ordinary(field.getMessageType()));
                default -> {}
            }
        }
        return message.build();
    }

    /** Returns the ordinary request with each field in turn at its largest, also in nested messages. */
    private static Map<String, Message> variants(Descriptor type, int bytes, Set<Descriptor> enclosing) {
        Map<String, Message> variants = new LinkedHashMap<>();
        Message ordinary = ordinary(type);
        for (FieldDescriptor field : type.getFields()) {
            largest(field, bytes, enclosing).forEach((name, value) -> {
                Message.Builder message = ordinary.toBuilder();
                if (!field.isRepeated()) {
                    message.setField(field, value);
                } else {
                    int each = value instanceof Message element ? element.getSerializedSize() + 4 : 16;
                    message.setField(
                            field,
                            Collections.nCopies(
                                    Math.max(1, Math.min(value instanceof Message ? 128 : bytes, bytes / each)),
                                    value));
                }
                variants.put(field.getName() + name, message.build());
            });
        }
        return variants;
    }

    private static Map<String, ?> largest(FieldDescriptor field, int bytes, Set<Descriptor> enclosing) {
        return switch (field.getJavaType()) {
            case BYTE_STRING -> Map.of("", ByteString.copyFromUtf8(text("z", bytes)));
            case STRING -> Map.of("", text("z", bytes));
            case LONG -> new TreeMap<>(Map.of(" (largest)", Long.MAX_VALUE, " (smallest)", Long.MIN_VALUE));
            case BOOLEAN -> Map.of("", true);
            case ENUM ->
                Map.of(
                        "",
                        field.getEnumType()
                                .getValues()
                                .get(field.getEnumType().getValues().size() - 1));
            case MESSAGE -> nested(field.getMessageType(), bytes, enclosing);
            case INT, FLOAT, DOUBLE -> throw new IllegalArgumentException("add a largest value for " + field);
        };
    }

    private static Map<String, Message> nested(Descriptor type, int bytes, Set<Descriptor> enclosing) {
        if (enclosing.contains(type)) {
            return Map.of(" (recursive)", recursive(type, 90));
        }
        Set<Descriptor> inner = new HashSet<>(enclosing);
        inner.add(type);
        Map<String, Message> nested = new LinkedHashMap<>(Map.of("", ordinary(type)));
        variants(type, bytes, inner).forEach((name, message) -> nested.put("." + name, message));
        return nested;
    }

    /** Follows the last field of each level, which is the one that leads back to a transaction. */
    private static Message recursive(Descriptor type, int depth) {
        Message.Builder message = DynamicMessage.newBuilder(type);
        FieldDescriptor field = type.getFields().get(type.getFields().size() - 1);
        if (depth > 0) {
            Message inner = recursive(field.getMessageType(), depth - 1);
            message.setField(field, field.isRepeated() ? List.of(inner) : inner);
        }
        return message.build();
    }

    static RequestShape of(String name, Message message) {
        try {
            return raw(
                    name,
                    message.toByteString(),
                    JsonFormat.printer().omittingInsignificantWhitespace().print(message));
        } catch (InvalidProtocolBufferException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static RequestShape raw(String name, ByteString message, String json) {
        ByteString prefix = ByteString.copyFrom(ByteBuffer.allocate(5).putInt(1, message.size()));
        return new RequestShape(name, prefix.concat(message), ByteString.copyFromUtf8(json));
    }

    private static ByteString gzip(ByteString message) {
        ByteString.Output compressed = ByteString.newOutput();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            message.writeTo(out);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return ByteString.copyFrom(ByteBuffer.allocate(5).put(0, (byte) 1).putInt(1, compressed.size()))
                .concat(compressed.toByteString());
    }

    private static String text(String piece, int bytes) {
        return piece.repeat(bytes / piece.length());
    }

    private static ByteString hex(String piece, int bytes) {
        return repeat(ByteString.fromHex(piece), bytes);
    }

    /** Returns as many copies of {@code piece} as fit into {@code bytes}. */
    static ByteString repeat(ByteString piece, int bytes) {
        return ByteString.copyFrom(
                piece.toString(StandardCharsets.ISO_8859_1).repeat(bytes / piece.size()), StandardCharsets.ISO_8859_1);
    }
}
