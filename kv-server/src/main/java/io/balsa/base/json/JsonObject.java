package io.balsa.base.json;

import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;

/**
 * A JSON object from a server of any version, so any field may be absent.
 *
 * @param values scalars as strings, objects as {@code JsonObject} and arrays as lists. A null is omitted from an
 *     object, and is {@link #EMPTY} in an array, whose positions matter.
 */
public record JsonObject(Map<String, Object> values) {
    public static final JsonObject EMPTY = new JsonObject(Map.of());

    /** Parses a JSON object. Returns {@link #EMPTY} for any other input. */
    public static JsonObject parse(byte[] bytes) {
        try (JsonParser json = JsonFactories.DEFAULT.createParser(ObjectReadContext.empty(), bytes)) {
            return parse(json);
        } catch (JacksonException malformed) {
            return EMPTY;
        }
    }

    /** Reads the next value. Returns {@link #EMPTY} unless it is an object. */
    public static JsonObject parse(JsonParser json) {
        return json.nextToken() == JsonToken.START_OBJECT ? readObject(json) : EMPTY;
    }

    public boolean has(String name) {
        return values.containsKey(name);
    }

    /** Returns a field as text, or an empty string if it is absent. */
    public String text(String name) {
        return values.get(name) instanceof String text ? text : "";
    }

    public @Nullable String textOrNull(String name) {
        return has(name) ? text(name) : null;
    }

    public long number(String name, long otherwise) {
        try {
            return Long.parseLong(text(name));
        } catch (NumberFormatException absent) {
            return otherwise;
        }
    }

    public boolean isTrue(String name) {
        return text(name).equals("true");
    }

    /** Returns whether the array {@code name} has this text as an element. */
    public boolean contains(String name, String element) {
        return values.get(name) instanceof List<?> items && items.contains(element);
    }

    /** Returns the scalar elements of the array {@code name}. */
    public List<String> texts(String name) {
        return elements(name, String.class);
    }

    /** Decodes a base64 field, which is empty if it is absent. Throws IllegalArgumentException if it is malformed. */
    public byte[] base64(String name) {
        return Base64.getDecoder().decode(text(name));
    }

    public JsonObject object(String name) {
        return values.get(name) instanceof JsonObject object ? object : EMPTY;
    }

    public List<JsonObject> objects(String name) {
        return elements(name, JsonObject.class);
    }

    private <T> List<T> elements(String name, Class<T> type) {
        return values.get(name) instanceof List<?> items
                ? items.stream().filter(type::isInstance).map(type::cast).toList()
                : List.of();
    }

    private static JsonObject readObject(JsonParser json) {
        Map<String, Object> values = new LinkedHashMap<>();
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = json.currentName();
            json.nextToken();
            Object value = readValue(json);
            if (value != null) {
                values.put(name, value);
            }
        }
        return new JsonObject(values);
    }

    private static @Nullable Object readValue(JsonParser json) {
        return switch (json.currentToken()) {
            case START_OBJECT -> readObject(json);
            case START_ARRAY -> {
                List<Object> items = new ArrayList<>();
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    items.add(Objects.requireNonNullElse(readValue(json), EMPTY));
                }
                yield items;
            }
            case VALUE_NULL -> null;
            default -> json.getString();
        };
    }
}
