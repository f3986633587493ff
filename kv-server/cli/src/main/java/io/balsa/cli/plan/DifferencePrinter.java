package io.balsa.cli.plan;

import io.balsa.cli.support.Json;
import io.balsa.cli.support.Table;
import io.balsa.client.KeyValue;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Prints differences, as a line diff of the values or as JSON. */
public record DifferencePrinter(PrintWriter out, boolean json, boolean keysOnly) {
    public DifferencePrinter withoutValues() {
        return new DifferencePrinter(out, json, true);
    }

    public void print(Difference difference) throws IOException {
        if (json) {
            Json.line(out, fields -> write(fields, difference.type(), difference));
            return;
        }
        out.println(difference.type() + " " + Values.escaped(difference.key().toString()) + leases(difference));
        if (!keysOnly) {
            printValues(difference.before(), difference.after());
        }
    }

    /** Prints a difference that is left in place. */
    public void printSkipped(Difference difference, String reason) throws IOException {
        if (json) {
            Json.line(out, fields -> {
                write(fields, "skip", difference);
                fields.writeStringProperty("reason", reason);
            });
        } else {
            out.println("skip " + Values.escaped(difference.key().toString()) + "  (" + reason + ")");
        }
    }

    private void write(JsonGenerator fields, String type, Difference difference) {
        fields.writeStringProperty("type", type);
        Json.key(fields, difference.key().bytes());
        Json.keyValueField(fields, "before", difference.before(), !keysOnly);
        Json.keyValueField(fields, "after", difference.after(), !keysOnly);
    }

    private static String leases(Difference difference) {
        long before = difference.before() == null ? 0 : difference.before().lease();
        long after = difference.after() == null ? 0 : difference.after().lease();
        if (before == 0 && after == 0) {
            return "";
        }
        boolean changes = before != after && difference.before() != null && difference.after() != null;
        return "  (" + (changes ? lease(before) + " -> " + lease(after) : lease(before == 0 ? after : before)) + ")";
    }

    private static String lease(long id) {
        return id == 0 ? "no lease" : "lease " + id;
    }

    private void printValues(@Nullable KeyValue before, @Nullable KeyValue after) {
        if (before != null && after != null && before.value().equals(after.value())) {
            return;
        }
        List<LineDiff.Line> lines = LineDiff.abridge(LineDiff.compare(lines(before), lines(after)));
        if (lines.stream().allMatch(line -> line.mark() == ' ')) {
            out.println("  the binary values have the same size and start, but differ");
            return;
        }
        lines.forEach(line -> out.println("  " + line.mark() + " " + Values.escaped(line.text())));
    }

    private static List<String> lines(@Nullable KeyValue entry) {
        if (entry == null) {
            return List.of();
        }
        String text = Values.text(entry);
        return text == null ? List.of(Table.binary(entry.valueBytes())) : List.of(text.split("\n", -1));
    }
}
