package io.balsa.base.json;

import io.balsa.client.internal.support.Utf8;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * The fields of a flat JSON object, read strictly: unknown and duplicate fields are errors. An error includes the
 * object's position, such as {@code then[2]}, and the line of the most recently read field.
 */
public final class JsonFields {
    private static final int NAME_CHARS_MAX = 64;

    /** The value is UTF-8 bytes, a Long, a Boolean, or the token of any other JSON type. */
    private record Field(Object value, int line) {}

    private final Map<String, Field> fields = new HashMap<>();
    private final String position;
    private final int firstLine;
    private int line;

    /** Reads the object that starts at the parser's current token. */
    public JsonFields(JsonParser json, String position, List<String> allowed) throws InvalidJsonException {
        this.position = position;
        this.firstLine = json.currentTokenLocation().getLineNr();
        this.line = firstLine;
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw invalid("expected an object");
        }
        while (json.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = json.currentName();
            line = json.currentTokenLocation().getLineNr();
            if (!allowed.contains(name)) {
                throw invalid(unknown("field", name, allowed));
            }
            if (fields.put(name, new Field(readValue(json, name), line)) != null) {
                throw invalid("duplicate field '" + name + "'");
            }
        }
    }

    private Object readValue(JsonParser json, String name) throws InvalidJsonException {
        return switch (json.nextToken()) {
            case VALUE_STRING -> {
                byte[] text = Utf8.encode(json.getStringCharacters(), json.getStringOffset(), json.getStringLength());
                if (text == null) {
                    throw invalid("'" + name + "' is not valid Unicode: it contains an unpaired surrogate");
                }
                yield text;
            }
            case VALUE_NUMBER_INT -> {
                if (json.getNumberType() == JsonParser.NumberType.BIG_INTEGER) {
                    throw invalid("'" + name + "' is out of range for a 64-bit integer");
                }
                yield json.getLongValue();
            }
            case VALUE_TRUE, VALUE_FALSE -> json.getBooleanValue();
            default -> json.skipChildren().currentToken();
        };
    }

    public static String unknown(String kind, String name, List<String> allowed) {
        String shown = name.length() <= NAME_CHARS_MAX ? name : name.substring(0, NAME_CHARS_MAX) + "…";
        return "unknown " + kind + " '" + shown + "'; expected one of: " + String.join(", ", allowed);
    }

    public boolean has(String name) {
        return fields.containsKey(name);
    }

    /** Returns whether the field is present with the value {@code null}. */
    public boolean isNull(String name) {
        Field field = fields.get(name);
        return field != null && field.value() == JsonToken.VALUE_NULL;
    }

    /** Returns whether all values are strings, integers, booleans or null. */
    public boolean hasOnlySimpleValues() {
        return fields.values().stream()
                .noneMatch(field -> field.value() instanceof JsonToken token && token != JsonToken.VALUE_NULL);
    }

    public byte[] text(String name) throws InvalidJsonException {
        return get(name, byte[].class, "a string");
    }

    public long number(String name) throws InvalidJsonException {
        return get(name, Long.class, "an integer");
    }

    public boolean flag(String name) throws InvalidJsonException {
        return get(name, Boolean.class, "true or false");
    }

    private <T> T get(String name, Class<T> type, String expected) throws InvalidJsonException {
        Field field = fields.get(name);
        line = field == null ? firstLine : field.line();
        if (field == null) {
            throw invalid("missing field '" + name + "'");
        }
        if (!type.isInstance(field.value())) {
            throw invalid("'" + name + "' must be " + expected);
        }
        return type.cast(field.value());
    }

    public void checkSize(String what, long bytes, long limit) throws InvalidJsonException {
        if (bytes > limit) {
            String message = position + ": " + what + " is " + bytes + " bytes long; the limit is " + limit;
            throw new InvalidJsonException(line, message, limit, bytes);
        }
    }

    public InvalidJsonException invalid(String message) {
        return new InvalidJsonException(line, position + ": " + message);
    }
}
