package io.balsa.base.json;

import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;

/** Describes JSON syntax errors for users, without Jackson's advice about parser settings. */
public final class SyntaxErrors {
    private static final Pattern ADVICE = Pattern.compile(String.join(
            "|",
            ": enable `[^`]*` to allow",
            " \\(not recognized as one since [^)]*\\)",
            " \\(consider enabling `.*",
            ", from `StreamReadConstraints[^`]*`"));
    private static final Pattern LOCATION = Pattern.compile("\\[Source: [^;]*; ([^]]*)]");

    private SyntaxErrors() {}

    public static String describe(JacksonException error) {
        String message =
                ADVICE.matcher(String.valueOf(error.getOriginalMessage())).replaceAll("");
        return LOCATION.matcher(message).replaceAll("$1");
    }
}
