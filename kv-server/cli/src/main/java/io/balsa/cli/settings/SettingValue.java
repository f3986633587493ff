package io.balsa.cli.settings;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the text after the equals sign in a {@link SettingsFile}. Syntax from shells, INI files and word processors is
 * rejected, because it would silently become part of the value. Text in single quotes is always taken literally.
 */
final class SettingValue {
    private static final Pattern COMMENT = Pattern.compile("(^|\\h)#");
    private static final Pattern SEMICOLON_COMMENT = Pattern.compile("(^|\\h);|;(\\h|$)");
    private static final Pattern TYPOGRAPHIC_QUOTE = Pattern.compile("^[“”„‘’‚«»‹›]");
    private static final Pattern HOME_DIRECTORY = Pattern.compile("^~[\\w-]*(/|$)");
    private static final Pattern VARIABLE = Pattern.compile("\\$([A-Za-z_]\\w*|\\{[^}]*}|\\([^)]*\\))|%[A-Za-z_]\\w+%");

    private static final String USE_HASH = "';' does not start a comment after a value; use '#'";

    private SettingValue() {}

    /**
     * Returns the value without its quotes and comment.
     *
     * @param text has no surrounding whitespace
     * @throws IllegalArgumentException with the cause, if the text is malformed or a likely mistake
     */
    static String parse(String text) {
        if (text.startsWith("'")) {
            return quoted(text);
        }
        String value = text.startsWith("\"") ? quoted(text) : unquoted(text);
        if (HOME_DIRECTORY.matcher(value).find()) {
            throw mistake("'~' is not expanded to a home directory; write the full path", value);
        }
        Matcher variable = VARIABLE.matcher(value);
        if (variable.find()) {
            throw mistake(variable.group() + " is not expanded in this file; write its value", value);
        }
        return value;
    }

    private static String unquoted(String text) {
        String value = COMMENT.split(text, 2)[0].strip();
        if (value.isEmpty()) {
            throw new IllegalArgumentException("the value is empty; to use the default, remove the line or write ''");
        }
        if (SEMICOLON_COMMENT.matcher(value).find()) {
            throw mistake(USE_HASH, value);
        }
        if (TYPOGRAPHIC_QUOTE.matcher(value).find()) {
            throw mistake(value.charAt(0) + " is a typographic quote; use \" or no quotes", value);
        }
        return value;
    }

    private static String quoted(String text) {
        char quote = text.charAt(0);
        int end = text.indexOf(quote, 1);
        if (end < 0) {
            throw new IllegalArgumentException("the quote " + quote + " is not closed");
        }
        String rest = text.substring(end + 1).strip();
        if (!rest.isEmpty() && !rest.startsWith("#")) {
            throw new IllegalArgumentException(
                    rest.startsWith(";") ? USE_HASH : "unexpected text after the closing quote: " + rest);
        }
        return text.substring(1, end);
    }

    private static IllegalArgumentException mistake(String cause, String value) {
        return new IllegalArgumentException(cause + ". If the value is meant literally, write '" + value + "'");
    }
}
