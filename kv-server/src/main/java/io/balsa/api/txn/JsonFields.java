package io.balsa.api.txn;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.balsa.api.keys.KeyService;
import io.balsa.api.support.Problems;
import io.balsa.http.Problem;
import io.balsa.http.Refused;
import io.balsa.http.Utf8;
import io.balsa.kv.Key;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The members of one flat object within a transaction. Whoever reads them says what each of them is; {@link #checkAllRead} refuses
 * what nobody has asked for. Every refusal names the place.
 */
final class JsonFields {
    private final String place;
    /** Text as its UTF-8 bytes, a Long, or a Boolean. */
    private final Map<String, Object> members = new HashMap<>();

    private final Set<String> read = new HashSet<>();

    private JsonFields(String place) {
        this.place = place;
    }

    /** @param json stands on the object, and then on its end */
    static JsonFields read(JsonParser json, String place) throws IOException {
        JsonFields read = new JsonFields(place);
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw read.bad("an object is expected here");
        }
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String name = json.currentName();
            json.nextToken();
            if (read.members.put(name, read.value(name, json)) != null) {
                throw read.bad("the member '" + Problems.shown(name) + "' is there twice");
            }
        }
        return read;
    }

    private Object value(String name, JsonParser json) throws IOException {
        String shown = "'" + Problems.shown(name) + "' ";
        return switch (json.currentToken()) {
            case VALUE_STRING -> {
                byte @Nullable [] text =
                        Utf8.encode(json.getTextCharacters(), json.getTextOffset(), json.getTextLength());
                if (text == null) {
                    throw bad(shown + "is not Unicode: half of a surrogate pair is missing");
                }
                yield text;
            }
            case VALUE_NUMBER_INT -> {
                if (json.getNumberType() == JsonParser.NumberType.BIG_INTEGER) {
                    throw bad(shown + "does not fit into 64 bits");
                }
                yield json.getLongValue();
            }
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            default -> throw bad(shown + "is a string, a whole number, true or false");
        };
    }

    boolean has(String name) {
        return members.containsKey(name);
    }

    /** The one of {@code names} that is there. */
    String only(String... names) {
        String found = null;
        for (String name : names) {
            if (has(name)) {
                if (found != null) {
                    throw bad("'" + found + "' and '" + name + "' are two conditions; make an entry of each");
                }
                found = name;
            }
        }
        if (found == null) {
            throw bad("one of these is missing: " + String.join(", ", names));
        }
        return found;
    }

    Key key() {
        byte[] key = text("key");
        if (key.length == 0) {
            throw bad("the key is empty");
        }
        if (key.length > Key.BYTES_MAX) {
            throw new Refused(Problem.tooLarge(place + ": a key", Key.BYTES_MAX, key.length));
        }
        return Key.of(key);
    }

    /** The bytes that {@code value} stands for in its {@code encoding}. */
    ByteBuffer value() {
        byte[] bytes = text("value");
        if (has("encoding")) {
            switch (new String(text("encoding"), StandardCharsets.UTF_8)) {
                case "utf8" -> {}
                case "base64" -> bytes = base64(bytes);
                default -> throw bad("'encoding' is \"utf8\" or \"base64\"");
            }
        }
        if (bytes.length > KeyService.VALUE_BYTES_MAX) {
            throw new Refused(Problem.tooLarge(place + ": a value", KeyService.VALUE_BYTES_MAX, bytes.length));
        }
        return ByteBuffer.wrap(bytes);
    }

    private byte[] base64(byte[] text) {
        try {
            return Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException malformed) {
            throw bad("the value is not base64: " + malformed.getMessage());
        }
    }

    private byte[] text(String name) {
        if (get(name) instanceof byte[] text) {
            return text;
        }
        throw bad("'" + name + "' is a string");
    }

    long number(String name) {
        if (get(name) instanceof Long number) {
            return number;
        }
        throw bad("'" + name + "' is a whole number");
    }

    boolean flag(String name) {
        if (get(name) instanceof Boolean flag) {
            return flag;
        }
        throw bad("'" + name + "' is true or false");
    }

    private Object get(String name) {
        read.add(name);
        Object value = members.get(name);
        if (value == null) {
            throw bad("'" + name + "' is missing");
        }
        return value;
    }

    void checkAllRead() {
        for (String name : members.keySet()) {
            if (!read.contains(name)) {
                throw bad("the member '" + Problems.shown(name) + "' does not belong here");
            }
        }
    }

    Refused bad(String detail) {
        return new Refused(Problem.badRequest(place + ": " + detail));
    }
}
