package io.balsa.http;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.balsa.client.internal.support.Utf8;
import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Writes one JSON document after another into a reusable buffer with Jackson's generator. Owned by one event loop. */
public final class JsonBuffer {
    private static final int KEPT_BYTES_MAX = 64 << 10;
    private static final JsonFactory FACTORY = new JsonFactoryBuilder()
            .rootValueSeparator((String) null)
            .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
            .build();

    private Bytes bytes = new Bytes();
    private JsonGenerator json = generator(bytes);

    /** Whether the generator holds no part of a document, so that it can be reused. */
    private boolean reusable = true;

    private static final class Bytes extends ByteArrayOutputStream {
        byte[] array() {
            return buf;
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private static JsonGenerator generator(Bytes bytes) {
        try {
            return FACTORY.createGenerator(bytes);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Starts the next document, even if the previous one is incomplete. */
    public JsonBuffer clear() {
        if (!reusable || capacityBytes() > KEPT_BYTES_MAX) {
            bytes = new Bytes();
            json = generator(bytes);
            reusable = true;
        }
        bytes.reset();
        return this;
    }

    int capacityBytes() {
        return bytes.array().length;
    }

    /** Returns a copy of the document, which is one line, between two ASCII strings. */
    public ByteBuffer between(String before, String after) {
        flush();
        ByteBuffer copy = ByteBuffer.allocate(before.length() + bytes.size() + after.length());
        copy.put(before.getBytes(StandardCharsets.US_ASCII)).put(bytes.array(), 0, bytes.size());
        return copy.put(after.getBytes(StandardCharsets.US_ASCII)).flip();
    }

    /** Returns a copy of the document with a trailing newline. */
    Buffer toBuffer() {
        flush();
        return Buffer.buffer(bytes.size() + 1)
                .appendBytes(bytes.array(), 0, bytes.size())
                .appendByte((byte) '\n');
    }

    public void beginObject() {
        write(() -> json.writeStartObject());
    }

    public void beginObject(String name) {
        write(() -> json.writeObjectFieldStart(name));
    }

    public void endObject() {
        write(() -> json.writeEndObject());
    }

    public void beginArray(String name) {
        write(() -> json.writeArrayFieldStart(name));
    }

    public void endArray() {
        write(() -> json.writeEndArray());
    }

    public void field(String name, long value) {
        write(() -> json.writeNumberField(name, value));
    }

    public void field(String name, boolean value) {
        write(() -> json.writeBooleanField(name, value));
    }

    public void field(String name, String value) {
        name(name);
        textElement(value);
    }

    /** Writes {@code value} as a string, or null. */
    public void nullable(String name, @Nullable Object value) {
        if (value == null) {
            nullField(name);
        } else {
            field(name, value.toString());
        }
    }

    public void nullField(String name) {
        write(() -> json.writeNullField(name));
    }

    public void nullElement() {
        write(() -> json.writeNull());
    }

    public void textField(String name, byte[] value) {
        name(name);
        textElement(value);
    }

    public void textElement(String value) {
        utf8(value.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes UTF-8 text, replacing malformed sequences. */
    public void textElement(byte[] value) {
        if (Utf8.isValid(value)) {
            utf8(value);
        } else {
            textElement(new String(value, StandardCharsets.UTF_8));
        }
    }

    public void element(long value) {
        write(() -> json.writeNumber(value));
    }

    /** Writes an array element that is already JSON. */
    public void element(byte[] document) {
        write(() -> json.writeRawValue(new SerializedString(new String(document, StandardCharsets.UTF_8))));
    }

    /** Writes the fields {@code value} and {@code encoding}: text if the bytes are UTF-8, otherwise base64. */
    public void valueFields(ByteBuffer value) {
        byte[] source = new byte[value.remaining()];
        value.get(value.position(), source);
        boolean isText = Utf8.isValid(source);
        name("value");
        if (isText) {
            utf8(source);
        } else {
            write(() -> json.writeBinary(source));
        }
        write(() -> json.writeStringField("encoding", isText ? "utf8" : "base64"));
    }

    private void name(String name) {
        write(() -> json.writeFieldName(name));
    }

    private void utf8(byte[] text) {
        write(() -> json.writeUTF8String(text, 0, text.length));
    }

    private void flush() {
        write(json::flush);
        reusable = json.getOutputContext().inRoot();
    }

    private void write(Step step) {
        reusable = false;
        try {
            step.run();
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }
}
