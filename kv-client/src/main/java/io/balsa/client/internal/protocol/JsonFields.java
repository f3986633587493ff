package io.balsa.client.internal.protocol;

import io.balsa.client.internal.net.HttpTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * The fields of a JSON object, by name. A null field counts as absent, and a method without a default value throws
 * IOException if its field is absent. Frequent responses, such as key-value pairs, have dedicated streaming readers.
 *
 * <p>An array is parsed only on demand, one item at a time. Unknown or malformed arrays therefore cannot fill the heap.
 */
public final class JsonFields {
    /** Converts the fields of an object. Throws IOException if they are malformed. */
    public interface Decoder<T> {
        T decode(JsonFields fields) throws IOException;
    }

    /** The first token of a value, and its position in the body. */
    private record Value(JsonToken token, String text, int offset) {}

    private final byte[] body;
    private final Map<String, Value> values = new HashMap<>();
    private final NumberFields numbers = new NumberFields();

    /** Reads the object at the current token of a parser that began at {@code start} in the body. */
    private JsonFields(JsonParser parser, byte[] body, int start) throws IOException {
        this.body = body;
        Responses.object(parser, (name, json) -> {
            if (json.currentToken() != JsonToken.VALUE_NULL) {
                int offset = start + (int) json.currentTokenLocation().getByteOffset();
                values.put(name, new Value(json.currentToken(), json.getString(), offset));
                numbers.read(name, json);
            }
        });
    }

    public static JsonFields of(HttpTransport.Reply reply) throws IOException {
        return of(reply.body());
    }

    public static JsonFields of(byte[] body) throws IOException {
        return Responses.parse(body, json -> new JsonFields(json, body, 0));
    }

    public boolean has(String name) {
        return values.containsKey(name);
    }

    /** Throws IOException if the field is absent, and otherwise returns this object. */
    public JsonFields require(String name) throws IOException {
        Responses.need(name, values.get(name));
        return this;
    }

    public long number(String name) throws IOException {
        return numbers.need(name);
    }

    public long number(String name, long absent) {
        return numbers.orElse(name, absent);
    }

    public Duration millis(String name) throws IOException {
        return Duration.ofMillis(number(name));
    }

    public String text(String name) throws IOException {
        return Responses.need(name, textOrNull(name));
    }

    public String text(String name, String absent) {
        return Objects.requireNonNullElse(textOrNull(name), absent);
    }

    /** Returns the text of a string, number or boolean, and null for anything else. */
    public @Nullable String textOrNull(String name) {
        Value value = values.get(name);
        return value == null || value.token().isStructStart() ? null : value.text();
    }

    /** Returns a string, or null if the field is absent. Throws IOException if it has another type. */
    public @Nullable String stringOrNull(String name) throws IOException {
        Value value = values.get(name);
        if (value != null && value.token() != JsonToken.VALUE_STRING) {
            throw Responses.unexpected("string", value.token());
        }
        return textOrNull(name);
    }

    /** Returns a boolean, or false if the field is absent. */
    public boolean flag(String name) throws IOException {
        Value value = values.get(name);
        if (value != null && !value.token().isBoolean()) {
            throw Responses.unexpected("boolean", value.token());
        }
        return value != null && value.token() == JsonToken.VALUE_TRUE;
    }

    /** Parses an array of objects. Returns an empty list if the field is absent. */
    public <T> List<T> objects(String name, Decoder<T> item) throws IOException {
        Value array = values.get(name);
        return array == null ? List.of() : array(name, json -> item.decode(new JsonFields(json, body, array.offset())));
    }

    /** Parses an array of integers. Returns an empty list if the field is absent. */
    public List<Integer> integers(String name) throws IOException {
        return array(name, JsonParser::getIntValue);
    }

    /** Parses an array. Returns an empty list if the field is absent. */
    public <T> List<T> array(String name, Responses.ItemReader<T> item) throws IOException {
        Value array = values.get(name);
        if (array == null) {
            return List.of();
        }
        if (array.token() != JsonToken.START_ARRAY) {
            throw Responses.unexpected("array", array.token());
        }
        return Responses.parse(body, array.offset(), json -> Responses.array(json, item));
    }
}
