package io.balsa.benchmarks.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** A table with a row for each operation, a column for each system, and the ratios of Balsa's medians to the others. */
final class FigureTable {
    private static final String BALSA = "balsa";
    private static final String OTHER = "balsa-other";

    private FigureTable() {}

    static Markdown of(List<Figure> figures) {
        List<String> systems =
                figures.stream().map(Figure::system).distinct().sorted().toList();
        List<String> peers =
                systems.stream().filter(system -> !system.startsWith(BALSA)).toList();
        Map<String, List<String>> ratios = new LinkedHashMap<>();
        if (systems.contains(BALSA) && !peers.isEmpty()) {
            ratios.put("Ratio to the best peer", peers);
        }
        if (systems.contains(BALSA) && systems.contains(OTHER)) {
            ratios.put("Ratio to " + OTHER, List.of(OTHER));
        }
        List<String> header = new ArrayList<>(List.of("Operation", "Row", "Unit"));
        systems.forEach(system -> header.add(SystemNames.of(system)));
        header.addAll(ratios.keySet());
        Markdown table = Markdown.table(header.toArray(String[]::new));
        for (List<Figure> row : figures.stream()
                .collect(Collectors.groupingBy(Figure::row, LinkedHashMap::new, Collectors.toList()))
                .values()) {
            Figure first = row.getFirst();
            List<String> cells = new ArrayList<>(
                    List.of(first.title(), "`" + first.row() + "`", first.unit().toString()));
            systems.forEach(system -> cells.add(Markdown.spread(spread(row, system))));
            ratios.values().forEach(others -> cells.add(Markdown.number(ratioToBest(row, others))));
            table.row(cells.toArray(String[]::new));
        }
        return table;
    }

    private static double ratioToBest(List<Figure> row, List<String> others) {
        double own = spread(row, BALSA).median();
        return others.stream()
                .filter(other -> row.stream().anyMatch(figure -> figure.system().equals(other)))
                .mapToDouble(other ->
                        row.getFirst().unit().advantage(own, spread(row, other).median()))
                .min()
                .orElse(Double.NaN);
    }

    private static Spread spread(List<Figure> row, String system) {
        return Spread.of(row.stream()
                .filter(figure -> figure.system().equals(system))
                .map(Figure::value)
                .toList());
    }
}
