package io.balsa.base.json;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;

/** Renders one JSON object as a line of text, without a line break. */
public final class JsonLine {
    private JsonLine() {}

    /** Writes the members of one object. */
    public interface Members {
        void write(JsonGenerator json) throws IOException;
    }

    public static String of(Members members) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JsonFactories.DEFAULT.createGenerator(ObjectWriteContext.empty(), text)) {
            json.writeStartObject();
            members.write(json);
            json.writeEndObject();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return text.toString();
    }
}
