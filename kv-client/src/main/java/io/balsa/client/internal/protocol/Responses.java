package io.balsa.client.internal.protocol;

import io.balsa.client.AppendResult;
import io.balsa.client.Key;
import io.balsa.client.KeyCount;
import io.balsa.client.KeyValue;
import io.balsa.client.Page;
import io.balsa.client.PutResult;
import io.balsa.client.internal.net.HttpTransport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;

/**
 * Parses JSON responses. Unknown fields are skipped for compatibility with newer servers, and a missing required field
 * causes an IOException.
 */
public final class Responses {
    private static final int DEPTH_MAX = 32;
    private static final int NOT_FOUND = 404;
    private static final JsonFactory JSON = JsonFactory.builder()
            .recyclerPool(JsonRecyclerPools.threadLocalPool()) // All threads would contend for the default pool.
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(DEPTH_MAX)
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private Responses() {}

    /** Reads the value of one field, at which the parser is positioned. */
    public interface FieldReader {
        void read(String name, JsonParser json) throws IOException;
    }

    /** Reads the first value of a body. Throws IOException if it is malformed. */
    static <T> T parse(byte[] body, ItemReader<T> value) throws IOException {
        return parse(body, 0, value);
    }

    /**
     * Reads the value at a token's byte offset, which is negative unless the body is UTF-8. Every parser is created
     * here, so that none of Jackson's unchecked exceptions escapes.
     */
    static <T> T parse(byte[] body, int offset, ItemReader<T> value) throws IOException {
        if (offset < 0) {
            throw new IOException("the response is not valid UTF-8");
        }
        try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), body, offset, body.length - offset)) {
            json.nextToken();
            return value.read(json);
        } catch (JacksonException malformed) {
            throw new IOException(malformed.getMessage(), malformed);
        }
    }

    /** Returns the value of a required field, or throws IOException if it is null. */
    public static <T> T need(String name, @Nullable T value) throws IOException {
        if (value == null) {
            throw missing(name);
        }
        return value;
    }

    private static IOException missing(String name) {
        return new IOException("the response is missing the field \"" + name + "\"");
    }

    static IOException unexpected(String type, @Nullable JsonToken found) {
        return new IOException("expected a JSON " + type + ", found " + found);
    }

    /** Returns whether the body starts with a JSON object, as a Balsa server's responses do. */
    public static boolean isJson(HttpTransport.Reply reply) {
        try {
            return parse(reply.body(), JsonParser::isExpectedStartObjectToken);
        } catch (IOException notJson) {
            return false;
        }
    }

    public static Optional<KeyValue> get(HttpTransport.Reply reply) throws IOException {
        if (reply.status() == NOT_FOUND) {
            return Optional.empty();
        }
        return Optional.of(parse(reply.body(), Responses::keyValue));
    }

    public static PutResult put(HttpTransport.Reply reply) throws IOException {
        NumberFields numbers = NumberFields.of(reply);
        return new PutResult(
                reply.status() == 201,
                numbers.need("version"),
                numbers.need("createRevision"),
                numbers.need("modRevision"));
    }

    public static AppendResult appended(HttpTransport.Reply reply) throws IOException {
        KeyValueReader reader = new KeyValueReader();
        object(reply, reader);
        KeyValue created = reader.toKeyValue();
        return new AppendResult(created.key(), created.modRevision());
    }

    public static long deleted(HttpTransport.Reply reply) throws IOException {
        return NumberFields.of(reply).need("deleted");
    }

    public static KeyCount count(HttpTransport.Reply reply) throws IOException {
        JsonFields fields = JsonFields.of(reply);
        return new KeyCount(fields.number("count"), fields.flag("capped"));
    }

    public static Page page(HttpTransport.Reply reply) throws IOException {
        PageReader<KeyValue> page = new PageReader<>(Responses::keyValue);
        object(reply, page);
        return new Page(page.items, page.cursor());
    }

    public static void object(HttpTransport.Reply reply, FieldReader members) throws IOException {
        object(reply.body(), members);
    }

    static void object(byte[] body, FieldReader members) throws IOException {
        parse(body, json -> {
            object(json, members);
            return members;
        });
    }

    /** Reads the object that starts at the current token, and leaves the parser at its closing token. */
    public static void object(JsonParser json, FieldReader members) throws IOException {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw unexpected("object", json.currentToken());
        }
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = json.currentName();
            json.nextToken();
            members.read(name, json);
        }
    }

    /** Reads the array that starts at the current token. */
    public static <T> List<T> array(JsonParser json, ItemReader<T> item) throws IOException {
        if (json.currentToken() != JsonToken.START_ARRAY) {
            throw unexpected("array", json.currentToken());
        }
        List<T> items = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            items.add(item.read(json));
        }
        return items;
    }

    public interface ItemReader<T> {
        T read(JsonParser json) throws IOException;
    }

    /** Reads the key-value object that starts at the current token. */
    public static KeyValue keyValue(JsonParser json) throws IOException {
        KeyValueReader reader = new KeyValueReader();
        object(json, reader);
        return reader.toKeyValue();
    }

    static Key key(@Nullable String text, String encoding) throws IOException {
        byte[] bytes = text == null ? new byte[0] : bytes(text, encoding);
        if (bytes.length == 0) {
            throw new IOException("an item has no key");
        }
        return Key.of(bytes);
    }

    private static byte[] bytes(String text, String encoding) throws IOException {
        if (encoding.equals("utf8")) {
            return text.getBytes(StandardCharsets.UTF_8);
        }
        if (!encoding.equals("base64")) {
            throw new IOException("unknown encoding " + encoding);
        }
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException malformed) {
            throw new IOException("malformed base64", malformed);
        }
    }

    static final class KeyValueReader implements FieldReader {
        private static final long ABSENT = Long.MIN_VALUE;

        private long version = ABSENT;
        private long createRevision = ABSENT;
        private long modRevision = ABSENT;
        private long lease;
        private @Nullable String key;
        private String keyEncoding = "utf8";
        private String value = "";
        private String encoding = "utf8";

        @Override
        public void read(String name, JsonParser json) throws IOException {
            switch (name) {
                case "key" -> key = json.getString();
                case "keyEncoding" -> keyEncoding = json.getString();
                case "value" -> value = json.getString();
                case "encoding" -> encoding = json.getString();
                case "version" -> version = json.getLongValue();
                case "createRevision" -> createRevision = json.getLongValue();
                case "modRevision" -> modRevision = json.getLongValue();
                case "lease" -> lease = json.getLongValue();
                default -> json.skipChildren();
            }
        }

        private static long required(String name, long number) throws IOException {
            if (number == ABSENT) {
                throw missing(name);
            }
            return number;
        }

        Key toKey() throws IOException {
            return Responses.key(key, keyEncoding);
        }

        KeyValue toKeyValue() throws IOException {
            return new KeyValue(
                    toKey(),
                    ByteBuffer.wrap(bytes(value, encoding)).asReadOnlyBuffer(),
                    required("version", version),
                    required("createRevision", createRevision),
                    required("modRevision", modRevision),
                    lease);
        }
    }

    /** Collects a page of a listing in one pass. */
    static final class PageReader<T> implements FieldReader {
        final NumberFields numbers = new NumberFields();
        List<T> items = List.of();
        private final ItemReader<T> item;
        private boolean more;
        private @Nullable String cursor;

        PageReader(ItemReader<T> item) {
            this.item = item;
        }

        @Override
        public void read(String name, JsonParser json) throws IOException {
            switch (name) {
                case "items" -> items = array(json, item);
                case "more" -> more = json.getBooleanValue();
                case "cursor" -> cursor = json.getValueAsString();
                default -> numbers.read(name, json);
            }
        }

        /** Returns the cursor of the next page, or null if this is the last one. */
        @Nullable
        String cursor() throws IOException {
            if (more && cursor == null) {
                throw new IOException("the response indicates more pages but has no cursor");
            }
            return more ? cursor : null;
        }
    }
}
