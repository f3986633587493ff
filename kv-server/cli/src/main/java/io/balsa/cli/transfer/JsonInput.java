package io.balsa.cli.transfer;

import io.balsa.client.internal.support.Utf8;
import java.util.Base64;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/** The token stream of an imported file, with the typed reads and error positions that all formats share. */
final class JsonInput {
    private final JsonParser json;
    private int entries;

    JsonInput(JsonParser json) {
        this.json = json;
    }

    /** Returns the next token, or null at the end of the file. */
    @Nullable
    JsonToken next() {
        return json.nextToken();
    }

    /** Advances to the value of the current object's next field and returns its name, or null after the last field. */
    @Nullable
    String nextField() {
        String name = json.nextName();
        if (name != null) {
            json.nextToken();
        }
        return name;
    }

    boolean isAt(JsonToken token) {
        return json.hasToken(token);
    }

    void expect(JsonToken token, String what) {
        if (!isAt(token)) {
            throw invalid("expected " + what);
        }
    }

    void skipValue() {
        json.skipChildren();
    }

    int line() {
        return json.currentTokenLocation().getLineNr();
    }

    /** Returns the position of a new entry that starts at this line, with the next entry number. */
    Entry.Position newEntry(int line) {
        entries = Math.incrementExact(entries);
        return new Entry.Position(line, entries);
    }

    String string() {
        if (!isAt(JsonToken.VALUE_STRING)) {
            throw invalid(field() + " must be a string");
        }
        return json.getString();
    }

    byte[] utf8() {
        char[] text = string().toCharArray();
        byte[] bytes = Utf8.encode(text, 0, text.length);
        if (bytes == null) {
            throw invalid(field() + " contains an unpaired surrogate");
        }
        return bytes;
    }

    /** Decodes a base64 string. Go programs write null for no bytes. */
    byte[] base64() {
        if (isAt(JsonToken.VALUE_NULL)) {
            return new byte[0];
        }
        try {
            return Base64.getDecoder().decode(string());
        } catch (IllegalArgumentException malformed) {
            throw invalid(field() + " is not valid base64");
        }
    }

    /** Returns the digits of an integer of any size. Protocol Buffers write 64-bit numbers as strings. */
    String integer() {
        String text = json.getString();
        if (!isAt(JsonToken.VALUE_NUMBER_INT) && !(isAt(JsonToken.VALUE_STRING) && text.matches("-?[0-9]{1,20}"))) {
            throw invalid(field() + " must be an integer");
        }
        return text;
    }

    /** Returns a number in any notation, even if it is quoted. Skips any other value, and returns 0 for it. */
    double numberOrZero() {
        String text = json.getString();
        skipValue();
        return text.matches("-?[0-9]+(\\.[0-9]+)?([eE][-+]?[0-9]+)?") ? Double.parseDouble(text) : 0;
    }

    boolean isNonZero() {
        return !isAt(JsonToken.VALUE_NULL) && !integer().equals("0");
    }

    InvalidFileException invalid(String problem) {
        return new InvalidFileException(where() + ": " + problem);
    }

    /** Returns the parser's line and column. The column overflows on a line of more than 2 GiB. */
    String where() {
        int column = json.currentLocation().getColumnNr();
        return "line " + json.currentLocation().getLineNr() + (column > 0 ? ", column " + column : "");
    }

    private String field() {
        return "\"" + json.currentName() + "\"";
    }
}
