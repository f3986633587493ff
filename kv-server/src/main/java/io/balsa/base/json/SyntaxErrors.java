package io.balsa.base.json;

import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.io.ContentReference;

/** Describes JSON syntax errors for users, in Balsa's terms and without Jackson's advice about parser settings. */
public final class SyntaxErrors {
    private static final Pattern ADVICE = Pattern.compile(String.join(
            "|",
            ": enable `[^`]*` to allow",
            ": hexadecimal number literals require enabling `[^`]*`",
            " \\(not recognized as one since [^)]*\\)",
            " \\(consider enabling `.*",
            ", from `StreamReadConstraints[^`]*`"));
    private static final Pattern DUPLICATE = Pattern.compile("Duplicate Object property \"(.*)\"", Pattern.DOTALL);
    private static final Pattern START = Pattern.compile("\\[Source: [^]]*]");

    private SyntaxErrors() {}

    public static String describe(JacksonException error) {
        String message = String.valueOf(error.getOriginalMessage());
        var duplicate = DUPLICATE.matcher(message);
        if (duplicate.matches()) {
            return "Duplicate field '" + duplicate.group(1) + "'";
        }
        message = ADVICE.matcher(message)
                .replaceAll("")
                .replace("property name", "field name")
                .replace("`long`", "long");
        return START.matcher(message).replaceAll(start(error));
    }

    /** Returns where the unclosed object or array starts. Jackson's message omits the line and the column. */
    private static String start(JacksonException error) {
        if (!(error.processor() instanceof JsonParser json)) {
            return "an unknown position";
        }
        TokenStreamLocation start = json.streamReadContext().startLocation(ContentReference.unknown());
        return "line: " + start.getLineNr() + ", column: " + start.getColumnNr();
    }
}
