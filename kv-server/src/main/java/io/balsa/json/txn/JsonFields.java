package io.balsa.json.txn;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.balsa.client.internal.support.Utf8;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The fields of one condition or operation. Errors include its position, such as {@code then[2]}, and the line of the
 * most recently read field.
 */
final class JsonFields {
    private static final int NAME_CHARS_MAX = 64;

    /** The value is UTF-8 bytes, a Long, a Boolean, or the token of any other JSON type. */
    private record Field(Object value, int line) {}

    private final Map<String, Field> fields = new HashMap<>();
    private final String position;
    private final int firstLine;
    private int line;

    /** Reads the object that starts at the parser's current token. */
    JsonFields(JsonParser json, String position, List<String> allowed) throws IOException, InvalidTxnException {
        this.position = position;
        this.firstLine = json.currentTokenLocation().getLineNr();
        this.line = firstLine;
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw invalid("expected an object");
        }
        while (json.nextToken() == JsonToken.FIELD_NAME) {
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

    private Object readValue(JsonParser json, String name) throws IOException, InvalidTxnException {
        return switch (json.nextToken()) {
            case VALUE_STRING -> {
                byte[] text = Utf8.encode(json.getTextCharacters(), json.getTextOffset(), json.getTextLength());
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

    static String unknown(String kind, String name, List<String> allowed) {
        String shown = name.length() <= NAME_CHARS_MAX ? name : name.substring(0, NAME_CHARS_MAX) + "…";
        return "unknown " + kind + " '" + shown + "'; expected one of: " + String.join(", ", allowed);
    }

    boolean has(String name) {
        return fields.containsKey(name);
    }

    byte[] text(String name) throws InvalidTxnException {
        return get(name, byte[].class, "a string");
    }

    long number(String name) throws InvalidTxnException {
        return get(name, Long.class, "an integer");
    }

    boolean flag(String name) throws InvalidTxnException {
        return get(name, Boolean.class, "true or false");
    }

    private <T> T get(String name, Class<T> type, String expected) throws InvalidTxnException {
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

    void checkSize(String what, long bytes, long limit) throws InvalidTxnException {
        if (bytes > limit) {
            String message = position + ": " + what + " is " + bytes + " bytes long; the limit is " + limit;
            throw new InvalidTxnException(line, message, limit, bytes);
        }
    }

    InvalidTxnException invalid(String message) {
        return new InvalidTxnException(line, position + ": " + message);
    }
}
