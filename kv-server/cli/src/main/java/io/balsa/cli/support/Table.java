package io.balsa.cli.support;

import io.balsa.client.KeyValue;
import io.balsa.client.internal.support.Utf8;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/** Prints rows in aligned columns. */
public final class Table {
    private static final int VALUE_CHARS_MAX = 80;
    private static final int HEX_BYTES_MAX = 24;

    private final List<String[]> rows = new ArrayList<>();

    /** Creates a table with these column headings. Without headings, it has no header row. */
    public Table(String... headings) {
        if (headings.length > 0) {
            rows.add(headings);
        }
    }

    public void row(String... cells) {
        String[] row = new String[cells.length];
        for (int i = 0; i < cells.length; i++) {
            row[i] = cell(cells[i], Integer.MAX_VALUE);
        }
        rows.add(row);
    }

    /** Formats text for a single line: escapes control characters, and truncates it after {@code charsMax}. */
    public static String cell(String text, int charsMax) {
        int length = Math.min(text.length(), charsMax);
        if (length < text.length() && Character.isHighSurrogate(text.charAt(length - 1))) {
            length--; // Do not split a surrogate pair.
        }
        StringBuilder cell = new StringBuilder(length + 1);
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            switch (c) {
                case '\n' -> cell.append("\\n");
                case '\r' -> cell.append("\\r");
                case '\t' -> cell.append("\\t");
                default ->
                    cell.append(
                            Character.isISOControl(c) ? "\\u" + HexFormat.of().toHexDigits(c) : c);
            }
        }
        return length < text.length() ? cell.append('…').toString() : cell.toString();
    }

    /** Formats the start of a value for a single line. */
    public static String value(KeyValue entry) {
        return value(entry.valueBytes());
    }

    public static String value(byte[] value) {
        return Utf8.isValid(value) ? cell(new String(value, StandardCharsets.UTF_8), VALUE_CHARS_MAX) : binary(value);
    }

    /** Describes a binary value by its size and first bytes. */
    public static String binary(byte[] value) {
        int size = value.length;
        byte[] start = Arrays.copyOf(value, Math.min(size, HEX_BYTES_MAX));
        return "(binary, " + size + (size == 1 ? " byte: " : " bytes: ")
                + HexFormat.of().formatHex(start) + (size > start.length ? "…)" : ")");
    }

    public void print(PrintWriter out) {
        if (rows.isEmpty()) {
            return;
        }
        int[] widths = new int[rows.getFirst().length];
        for (String[] row : rows) {
            for (int i = 0; i < row.length; i++) {
                widths[i] = Math.max(widths[i], row[i].length());
            }
        }
        for (String[] row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < row.length; i++) {
                line.append(row[i]);
                if (i < row.length - 1) {
                    line.append(" ".repeat(widths[i] - row[i].length() + 2));
                }
            }
            out.println(line);
        }
    }
}
