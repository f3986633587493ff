package io.balsa.port.http.server;

import io.balsa.base.json.JsonFactories;
import io.balsa.client.internal.support.Utf8;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/** Writes JSON into a byte array that is reused for each response. Owned by one event loop. */
public final class JsonBuffer {
    private static final int KEPT_BYTES_MAX = 64 << 10;
    private static final JsonFactory FACTORY = JsonFactories.builder()
            .rootValueSeparator("")
            .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
            .build();

    private static final class Bytes extends ByteArrayOutputStream {
        byte[] array() {
            return buf;
        }
    }

    private Bytes bytes = new Bytes();
    private JsonGenerator json = open(bytes);

    private static JsonGenerator open(Bytes bytes) {
        return FACTORY.createGenerator(ObjectWriteContext.empty(), bytes);
    }

    /** Starts the next document. */
    public JsonBuffer clear() {
        json.flush();
        bytes.reset();
        if (capacityBytes() > KEPT_BYTES_MAX || !json.streamWriteContext().inRoot()) {
            bytes = new Bytes();
            json = open(bytes);
        }
        return this;
    }

    int capacityBytes() {
        return bytes.array().length;
    }

    /** Returns a copy of the document, which is a single line, with an ASCII prefix and suffix. */
    public ByteBuffer between(String before, String after) {
        json.flush();
        ByteBuffer copy = ByteBuffer.allocate(before.length() + bytes.size() + after.length());
        copy.put(before.getBytes(StandardCharsets.US_ASCII)).put(bytes.array(), 0, bytes.size());
        return copy.put(after.getBytes(StandardCharsets.US_ASCII)).flip();
    }

    /**
     * Returns the document, with a trailing newline for terminals. It is a copy, except that a large document keeps its
     * array, which {@link #clear} does not reuse.
     */
    ByteBuffer toBody() {
        json.flush();
        bytes.write('\n');
        return ByteBuffer.wrap(bytes.size() <= KEPT_BYTES_MAX ? bytes.toByteArray() : bytes.array(), 0, bytes.size());
    }

    public void beginObject() {
        json.writeStartObject();
    }

    public void beginObject(String name) {
        json.writeObjectPropertyStart(name);
    }

    public void endObject() {
        json.writeEndObject();
    }

    public void beginArray(String name) {
        json.writeArrayPropertyStart(name);
    }

    public void endArray() {
        json.writeEndArray();
    }

    public void field(String name, long value) {
        json.writeNumberProperty(name, value);
    }

    public void field(String name, boolean value) {
        json.writeBooleanProperty(name, value);
    }

    public void field(String name, String value) {
        name(name);
        textElement(value);
    }

    /** Writes a field with {@code value} as a string, or with JSON null if there is no value. */
    public void nullable(String name, @Nullable Object value) {
        if (value == null) {
            nullField(name);
        } else {
            field(name, value.toString());
        }
    }

    public void nullField(String name) {
        json.writeNullProperty(name);
    }

    public void nullElement() {
        json.writeNull();
    }

    /** Writes UTF-8 bytes as a string field, replacing malformed sequences. */
    public void textField(String name, byte[] value) {
        name(name);
        textElement(value);
    }

    public void textElement(String value) {
        text(value.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes UTF-8 bytes as an array element, replacing malformed sequences. */
    public void textElement(byte[] value) {
        text(Utf8.isValid(value) ? value : new String(value, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8));
    }

    public void element(long value) {
        json.writeNumber(value);
    }

    /** Writes an array element that is already encoded as JSON. */
    public void element(byte[] encoded) {
        json.writeRawValue(new String(encoded, StandardCharsets.UTF_8));
    }

    /** Writes the fields {@code value} and {@code encoding}: text if the bytes are UTF-8, otherwise base64. */
    public void valueFields(ByteBuffer value) {
        byte[] source = new byte[value.remaining()];
        value.get(value.position(), source);
        field("encoding", textOrBase64("value", source) ? "utf8" : "base64");
    }

    /** Writes the field {@code key}: text if the bytes are UTF-8, otherwise base64 with {@code keyEncoding}. */
    public void keyFields(byte[] key) {
        if (!textOrBase64("key", key)) {
            field("keyEncoding", "base64");
        }
    }

    /** Writes a field, and returns whether its value is text. */
    private boolean textOrBase64(String name, byte[] value) {
        boolean isText = Utf8.isValid(value);
        name(name);
        text(isText ? value : Base64.getEncoder().encode(value));
        return isText;
    }

    private void name(String name) {
        json.writeName(name);
    }

    private void text(byte[] utf8) {
        json.writeUTF8String(utf8, 0, utf8.length);
    }
}
