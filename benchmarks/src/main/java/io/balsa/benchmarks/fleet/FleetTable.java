package io.balsa.benchmarks.fleet;

import io.balsa.benchmarks.report.Markdown;
import io.balsa.benchmarks.report.Spread;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The figures of several fleets, with a column for each fleet. Not thread-safe. */
final class FleetTable {
    private final Map<String, Map<String, List<Number>>> rows = new LinkedHashMap<>();
    private final StringBuilder csv = new StringBuilder("row,fleet,value\n");

    /** Adds a sample to a cell. A {@link Long} is a count. */
    void add(String row, String column, Number value) {
        rows.computeIfAbsent(row, _ -> new LinkedHashMap<>())
                .computeIfAbsent(column, _ -> new ArrayList<>())
                .add(value);
        csv.append(String.format(Locale.ROOT, "\"%s\",\"%s\",%.3f\n", row, column, value.doubleValue()));
    }

    /** Returns a line for each sample. */
    String csv() {
        return csv.toString();
    }

    String markdown(List<String> columns) {
        Markdown table = Markdown.table(cells("", columns, column -> column));
        rows.forEach((name, row) ->
                table.row(cells(name, columns, column -> format(row.getOrDefault(column, List.of())))));
        return table.toString();
    }

    private static String[] cells(String first, List<String> columns, UnaryOperator<String> others) {
        return Stream.concat(Stream.of(first), columns.stream().map(others)).toArray(String[]::new);
    }

    static String format(List<Number> samples) {
        return samples.size() == 1 && samples.getFirst() instanceof Long count
                ? String.format(Locale.ROOT, "%,d", count)
                : Markdown.spread(
                        Spread.of(samples.stream().map(Number::doubleValue).toList()));
    }
}
