package io.balsa.port.http.server;

import io.balsa.base.json.InvalidJsonException;
import io.balsa.base.json.JsonFactories;
import io.balsa.base.json.JsonFields;
import io.balsa.base.json.SyntaxErrors;
import java.io.CharConversionException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

/**
 * Parses a small request body that is a flat JSON object, such as {@code {"id":"n4","promote":false}}. Rejects unknown
 * members, duplicate members and values of the wrong type.
 */
public final class JsonBody {
    private static final JsonFactory JSON = JsonFactories.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(JsonFactories.limits().maxNestingDepth(32).build())
            .build();
    private final JsonFields members;
    private final String hint;

    private JsonBody(JsonFields members, String hint) {
        this.members = members;
        this.hint = hint;
    }

    /**
     * Parses {@code body}.
     *
     * @param hint describes a valid body, for error messages
     * @param known the names of the allowed members
     * @throws Refused if the body is not such an object
     */
    public static JsonBody read(ByteBuffer body, String hint, String... known) {
        try (JsonParser parser = JsonText.parser(JSON, body)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw bad(hint);
            }
            JsonFields members = new JsonFields(parser, "the body", List.of(known));
            if (!members.hasOnlySimpleValues() || parser.nextToken() != null) {
                throw bad(hint);
            }
            return new JsonBody(members, hint);
        } catch (InvalidJsonException invalid) {
            throw new Refused(Problem.badRequest(invalid.getMessage() + "; the body must be " + hint));
        } catch (JacksonException notJson) {
            throw new Refused(Problem.badRequest("the body is not valid JSON: " + SyntaxErrors.describe(notJson)));
        } catch (CharConversionException notText) {
            throw new Refused(Problem.badRequest("the body is not valid UTF-8"));
        }
    }

    /** Returns whether the member is present, even if its value is null. */
    public boolean has(String name) {
        return members.has(name);
    }

    /** Returns a string member, or null if it is null or absent. */
    public @Nullable String text(String name) {
        try {
            return hasValue(name) ? new String(members.text(name), StandardCharsets.UTF_8) : null;
        } catch (InvalidJsonException wrongType) {
            throw bad();
        }
    }

    public String requiredText(String name) {
        String text = text(name);
        if (text == null) {
            throw bad();
        }
        return text;
    }

    public boolean is(String name, String text) {
        try {
            return Arrays.equals(members.text(name), text.getBytes(StandardCharsets.UTF_8));
        } catch (InvalidJsonException notText) {
            return false;
        }
    }

    /** Returns an integer member, or null if it is null or absent. */
    public @Nullable Long number(String name) {
        try {
            return hasValue(name) ? members.number(name) : null;
        } catch (InvalidJsonException wrongType) {
            throw bad();
        }
    }

    /** Returns a boolean member. An explicit null is rejected. */
    public boolean flag(String name, boolean ifAbsent) {
        try {
            return has(name) ? members.flag(name) : ifAbsent;
        } catch (InvalidJsonException wrongType) {
            throw bad();
        }
    }

    private boolean hasValue(String name) {
        return members.has(name) && !members.isNull(name);
    }

    /** Returns the exception to throw for a body with invalid members. */
    public Refused bad() {
        return bad(hint);
    }

    private static Refused bad(String hint) {
        return new Refused(Problem.badRequest("the body must be " + hint));
    }
}
