package io.balsa.reference;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats plain text as Markdown. */
final class Markdown {
    private Markdown() {}

    static String header(String... titles) {
        return row(titles) + "|---".repeat(titles.length) + "|\n";
    }

    static String row(String... cells) {
        return Stream.of(cells).map(cell -> cell.replace("|", "\\|")).collect(Collectors.joining(" | ", "| ", " |\n"));
    }

    static String code(String text) {
        return "`" + text + "`";
    }

    /** Escapes markup, and formats flags and environment variables as code. */
    static String text(String plain) {
        return plain.replaceAll("\\s+", " ")
                .strip()
                .replaceAll("[\\\\`*<\\[$]", "\\\\$0")
                .replaceAll("--[a-z]+(-[a-z0-9]+)*|BALSA_[A-Z_]+", "`$0`");
    }

    /** Joins lines of picocli help, which are format strings. */
    static String helpLines(String... lines) {
        return String.join("\n", lines).replace("%n", "\n").replace("%%", "%");
    }
}
