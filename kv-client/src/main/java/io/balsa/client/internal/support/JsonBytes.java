package io.balsa.client.internal.support;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Writes JSON request bodies with Jackson's generator. */
public final class JsonBytes {
    /** A value is sent as readable text unless that takes this many bytes more than base64. */
    public static final int TEXT_BYTES_MORE = 64;

    private static final JsonFactory FACTORY = new JsonFactory();

    /** Writes the fields of an object. */
    public interface Fields {
        void writeTo(JsonGenerator json) throws IOException;
    }

    private JsonBytes() {}

    public static byte[] object(int bytesExpected, Fields fields) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(bytesExpected);
        try (JsonGenerator json = FACTORY.createGenerator(bytes)) {
            json.writeStartObject();
            fields.writeTo(json);
            json.writeEndObject();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    public static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    public static int base64Length(int length) {
        return (int) Math.min(Integer.MAX_VALUE / 2, (length + 2L) / 3 * 4);
    }

    /** Writes a string field. The bytes must be valid UTF-8. */
    public static void text(JsonGenerator json, String name, byte[] utf8) throws IOException {
        json.writeFieldName(name);
        json.writeUTF8String(utf8, 0, utf8.length);
    }

    /** Writes the field {@code value}, and {@code encoding} if the value is sent as base64. */
    public static void value(JsonGenerator json, byte[] value) throws IOException {
        if (Utf8.isValid(value) && escapedLengthMax(value) <= base64Length(value.length) + TEXT_BYTES_MORE) {
            text(json, "value", value);
        } else {
            json.writeBinaryField("value", value);
            json.writeStringField("encoding", "base64");
        }
    }

    private static long escapedLengthMax(byte[] utf8) {
        long length = utf8.length;
        for (byte b : utf8) {
            if (b == '"' || b == '\\') {
                length++;
            } else if ((b & 0xff) < ' ') {
                length += 5;
            }
        }
        return length;
    }
}
