package io.balsa.cli.keys;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The members of a condition or an operation, each to be taken once; what is left over is a mistake. */
final class TxnMembers {
    private final String owner;
    /** Texts, whole numbers and flags; the kind of whatever else was given. */
    private final Map<String, Object> byName = new LinkedHashMap<>();

    private final Map<String, Integer> lines = new HashMap<>();
    /** Of the member that was asked for last; of the object before that. */
    private int line;

    private TxnMembers(String owner, int line) {
        this.owner = owner;
        this.line = line;
    }

    /**
     * Reads the object at whose beginning the parser stands.
     *
     * @param known the members that it may have
     */
    static TxnMembers read(JsonParser json, String owner, List<String> known) throws IOException {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw new IllegalArgumentException(owner + " is an object: {\"key\":\"a\", …}");
        }
        TxnMembers members = new TxnMembers(owner, json.currentTokenLocation().getLineNr());
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            if (!known.contains(name)) {
                throw new IllegalArgumentException(unknown(name, known));
            }
            JsonToken token = json.nextToken();
            members.lines.put(name, json.currentTokenLocation().getLineNr());
            members.byName.put(
                    name,
                    switch (token) {
                        case VALUE_STRING -> json.getText();
                        case VALUE_TRUE -> true;
                        case VALUE_FALSE -> false;
                        case VALUE_NUMBER_INT -> json.getLongValue();
                        default -> {
                            json.skipChildren();
                            yield token; // No member takes it, and who asks for this one says what it is.
                        }
                    });
        }
        return members;
    }

    static String unknown(String member, List<String> known) {
        return "'" + member + "' is not known; known are: " + String.join(", ", known);
    }

    /** Where the mistake is if one was made. */
    int line() {
        return line;
    }

    /** Which one of these is there. */
    String only(List<String> names) {
        String found = null;
        for (String name : names) {
            if (has(name)) {
                if (found != null) {
                    line = lines.getOrDefault(name, line);
                    throw new IllegalArgumentException(
                            owner + " compares one thing, not '" + found + "' and '" + name + "'; write a second one");
                }
                found = name;
            }
        }
        if (found == null) {
            throw new IllegalArgumentException(owner + " needs one of: " + String.join(", ", names));
        }
        return found;
    }

    boolean has(String name) {
        return byName.containsKey(name);
    }

    String text(String name) {
        return take(name, String.class, "a text in quotation marks");
    }

    long number(String name) {
        return take(name, Long.class, "a whole number");
    }

    boolean flag(String name) {
        return take(name, Boolean.class, "true or false");
    }

    /** Of {@code value}, as {@code encoding} says. */
    byte[] value() {
        String text = text("value");
        String encoding = has("encoding") ? text("encoding") : "utf8";
        switch (encoding) {
            case "utf8" -> {
                if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
                    throw new IllegalArgumentException("'value' has half a character in it");
                }
                return text.getBytes(StandardCharsets.UTF_8);
            }
            case "base64" -> {
                try {
                    return Base64.getDecoder().decode(text);
                } catch (IllegalArgumentException malformed) {
                    throw new IllegalArgumentException("'value' is no base64: " + malformed.getMessage(), malformed);
                }
            }
            default -> throw new IllegalArgumentException("'encoding' is \"utf8\" or \"base64\"");
        }
    }

    /** Throws when there is one that nobody took. */
    void end() {
        if (!byName.isEmpty()) {
            throw new IllegalArgumentException(
                    owner + " has no '" + byName.keySet().iterator().next() + "'");
        }
    }

    private <T> T take(String name, Class<T> type, String described) {
        @Nullable Object value = byName.remove(name);
        line = lines.getOrDefault(name, line);
        if (value == null) {
            throw new IllegalArgumentException(owner + " needs '" + name + "'");
        }
        if (!type.isInstance(value)) {
            throw new IllegalArgumentException("'" + name + "' is " + described);
        }
        return type.cast(value);
    }
}
