package io.balsa.testkit.compatibility;

import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Parses JSON into maps and lists, and compares a response with a recorded one. Additional fields are allowed. A
 * placeholder such as {@code <number>} matches any value of that type.
 */
public final class Json {
    private static final JsonFactory FACTORY = new JsonFactory();

    /**
     * Fields with prose, or with values that depend on the build, machine or time. Only their presence and type are
     * checked.
     */
    private static final Set<String> UNSTABLE_FIELDS = Set.of(
            "commitMillis",
            "detail",
            "title",
            "explanation",
            "reason",
            "healthSummary",
            "findings",
            "quotaFreeBytes",
            "java",
            "comparedIndex",
            "uptimeSeconds",
            "logBytes",
            "stateBytes",
            "sinceContactMillis",
            "connections",
            "connectionsMax",
            "flushMillis",
            "pauseMillis",
            "sustainedDelayMillis",
            "stalledMillis",
            "leaseHoldMillis",
            "leaderContactMillis",
            "fileBytes",
            "liveBytes",
            "snapshotBytes",
            "durationMillis",
            "leaderlessMillis",
            "remainingMillis",
            "oldestAgeMillis",
            "bytes",
            "roomBytes",
            "responseBytes",
            "reads",
            "writes",
            // While leases exist, the leader appends an entry every second.
            "snapshotIndex",
            "lastLogIndex",
            "commitIndex",
            "lastApplied",
            "matchIndex",
            "lag",
            "writesPending",
            "unappliedBytes");

    private Json() {}

    public static @Nullable Object read(String json) {
        try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), json)) {
            parser.nextToken();
            return value(parser);
        } catch (IOException | JacksonException broken) {
            throw new IllegalArgumentException("not JSON: " + json, broken);
        }
    }

    private static @Nullable Object value(JsonParser parser) throws IOException {
        JsonToken token = parser.currentToken();
        if (token == JsonToken.START_OBJECT) {
            Map<String, @Nullable Object> object = new LinkedHashMap<>();
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = parser.currentName();
                parser.nextToken();
                object.put(name, value(parser));
            }
            return object;
        }
        if (token == JsonToken.START_ARRAY) {
            List<@Nullable Object> array = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                array.add(value(parser));
            }
            return array;
        }
        if (token == null) {
            throw new IOException("unexpected end of input");
        }
        return switch (token) {
            case VALUE_STRING -> parser.getString();
            case VALUE_NUMBER_INT -> parser.getLongValue();
            case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            case VALUE_NULL -> null;
            default -> throw new IOException("unexpected: " + token);
        };
    }

    static String write(@Nullable Object value) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = FACTORY.createGenerator(ObjectWriteContext.empty(), text)) {
            write(value, json);
        }
        return text.toString();
    }

    private static void write(@Nullable Object value, JsonGenerator json) {
        switch (value) {
            case Map<?, ?> object -> {
                json.writeStartObject();
                for (Map.Entry<?, ?> field : object.entrySet()) {
                    json.writeName(String.valueOf(field.getKey()));
                    write(field.getValue(), json);
                }
                json.writeEndObject();
            }
            case List<?> array -> {
                json.writeStartArray();
                for (Object element : array) {
                    write(element, json);
                }
                json.writeEndArray();
            }
            case Boolean flag -> json.writeBoolean(flag);
            case Number number -> json.writeNumber(number.toString());
            case null, default -> json.writeString((String) value);
        }
    }

    /** Merges two recordings, replacing differing and unstable values with type placeholders. */
    static @Nullable Object common(String name, @Nullable Object one, @Nullable Object other) {
        if (one instanceof List && UNSTABLE_FIELDS.contains(name)) {
            return type(one);
        }
        if (one instanceof Map<?, ?> object && other instanceof Map<?, ?> otherObject) {
            Map<String, @Nullable Object> common = new LinkedHashMap<>();
            object.forEach((field, value) -> {
                if (otherObject.containsKey(field)) {
                    String fieldName = String.valueOf(field);
                    common.put(fieldName, common(fieldName, value, otherObject.get(field)));
                }
            });
            return common;
        }
        if (one instanceof List<?> array && other instanceof List<?> otherArray && array.size() == otherArray.size()) {
            List<@Nullable Object> common = new ArrayList<>();
            for (int i = 0; i < array.size(); i++) {
                common.add(common(name, array.get(i), otherArray.get(i)));
            }
            return common;
        }
        // A numeric "version" belongs to a key and is stable; a string is the build's version.
        boolean isStable = !UNSTABLE_FIELDS.contains(name) && !(name.equals("version") && one instanceof String);
        return isStable && Objects.equals(one, other) ? one : type(one);
    }

    private static String type(@Nullable Object value) {
        return value instanceof Map
                ? "<object>"
                : value instanceof List
                        ? "<array>"
                        : value instanceof String
                                ? "<text>"
                                : value instanceof Number ? "<number>" : value instanceof Boolean ? "<flag>" : "<null>";
    }

    /** Adds to {@code differences} every part of the recorded value that is missing or different in the actual one. */
    static void compare(String path, @Nullable Object old, @Nullable Object actual, List<String> differences) {
        if (old instanceof Map<?, ?> object && actual instanceof Map<?, ?> actualObject) {
            object.forEach((field, value) -> {
                if (field.equals("ttlMillis") && actualObject.containsKey("grantedTtlMillis")) {
                    // A renewal that was slow reports the remaining time in ttlMillis.
                    compare(path + "." + field, value, actualObject.get("grantedTtlMillis"), differences);
                } else if (actualObject.containsKey(field)) {
                    compare(path + "." + field, value, actualObject.get(field), differences);
                } else {
                    differences.add(path + "." + field + " is missing");
                }
            });
        } else if (old instanceof List<?> array
                && actual instanceof List<?> actualArray
                && array.size() == actualArray.size()) {
            for (int i = 0; i < array.size(); i++) {
                compare(path + "[" + i + "]", array.get(i), actualArray.get(i), differences);
            }
        } else if (!Objects.equals(old, actual) && !type(actual).equals(old)) {
            differences.add(path + " was " + write(old) + " and is " + write(actual));
        }
    }
}
