package io.balsa.cli.support;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** Prints rows in aligned columns. */
public final class Table {
    private final List<String[]> rows = new ArrayList<>();

    /** With these headings; none: no line of headings. */
    public Table(String... headings) {
        if (headings.length > 0) {
            rows.add(headings);
        }
    }

    /** One cell for each column. */
    public void row(String... cells) {
        String[] row = new String[cells.length];
        for (int i = 0; i < cells.length; i++) {
            row[i] = cell(cells[i], Integer.MAX_VALUE);
        }
        rows.add(row);
    }

    /** Fit for one line: control characters replaced, and cut when longer than {@code charsMax}. */
    public static String cell(String text, int charsMax) {
        int length = Math.min(text.length(), charsMax);
        if (length < text.length() && Character.isHighSurrogate(text.charAt(length - 1))) {
            length--; // Half a character would be printed as another one.
        }
        StringBuilder cell = new StringBuilder(length + 1);
        for (int i = 0; i < length; i++) {
            cell.append(Character.isISOControl(text.charAt(i)) ? '\uFFFD' : text.charAt(i));
        }
        return length < text.length() ? cell.append('…').toString() : cell.toString();
    }

    public void print(PrintWriter out) {
        if (rows.isEmpty()) {
            return;
        }
        int[] widths = new int[rows.get(0).length];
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
