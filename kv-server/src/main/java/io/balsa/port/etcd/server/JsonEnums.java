package io.balsa.port.etcd.server;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.io.IOException;
import java.io.StringReader;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Rejects unknown names of enum values, as etcd does. Protobuf's parser can ignore unknown fields only together with such names. It
 * would replace them with the default, and so turn a condition into another one.
 */
final class JsonEnums {
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,9}");

    private JsonEnums() {}

    /**
     * Checks a message that protobuf's parser has accepted, and so has limited in depth.
     *
     * @throws IOException if an enum field has neither a known name nor a number
     */
    static void check(String message, Descriptor type) throws IOException {
        try (JsonReader json = new JsonReader(new StringReader(message))) {
            json.setStrictness(Strictness.LENIENT); // As in protobuf's parser.
            checkMessage(json, type);
        }
    }

    private static void checkMessage(JsonReader json, Descriptor type) throws IOException {
        json.beginObject();
        while (json.hasNext()) {
            FieldDescriptor field = field(type, json.nextName());
            if (field == null) {
                json.skipValue();
            } else {
                checkValue(json, field);
            }
        }
        json.endObject();
    }

    private static @Nullable FieldDescriptor field(Descriptor type, String name) {
        for (FieldDescriptor field : type.getFields()) {
            if (field.getName().equals(name) || field.getJsonName().equals(name)) {
                return field;
            }
        }
        return null;
    }

    private static void checkValue(JsonReader json, FieldDescriptor field) throws IOException {
        JsonToken token = json.peek();
        if (token == JsonToken.BEGIN_ARRAY) {
            json.beginArray();
            while (json.hasNext()) {
                checkValue(json, field);
            }
            json.endArray();
        } else if (token == JsonToken.BEGIN_OBJECT && field.getType() == FieldDescriptor.Type.MESSAGE) {
            checkMessage(json, field.getMessageType());
        } else if (token != JsonToken.NULL && field.getType() == FieldDescriptor.Type.ENUM) {
            checkEnum(token == JsonToken.STRING || token == JsonToken.NUMBER ? json.nextString() : "", field);
        } else {
            json.skipValue();
        }
    }

    private static void checkEnum(String value, FieldDescriptor field) throws IOException {
        if (field.getEnumType().findValueByName(value) == null
                && !NUMBER.matcher(value).matches()) {
            String names = field.getEnumType().getValues().stream()
                    .map(EnumValueDescriptor::getName)
                    .collect(Collectors.joining(", "));
            throw new IOException("unknown value for '" + field.getName() + "'; expected one of " + names);
        }
    }
}
