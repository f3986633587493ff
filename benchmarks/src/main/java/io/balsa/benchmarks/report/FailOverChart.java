package io.balsa.benchmarks.report;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Draws the median write outages as horizontal bars on a linear scale, grouped by fault. */
final class FailOverChart {
    private static final int WIDTH = 760;
    private static final int MARGIN = 16;
    private static final int BARS_LEFT = 200;
    private static final int BARS_WIDTH = 400;
    private static final int ROW = 22;
    private static final int BAR = 14;

    private FailOverChart() {}

    static String svg(List<Outage> outages) {
        double longest = outages.stream().mapToDouble(Outage::gapMillis).max().orElseThrow();
        StringBuilder rows = new StringBuilder();
        int y = 0;
        for (Map.Entry<String, List<Outage>> fault :
                group(outages, FailOverChart::heading).entrySet()) {
            y += ROW + ROW / 2;
            Plot.label(rows, MARGIN, y, "start", "<tspan font-weight=\"bold\">" + fault.getKey() + "</tspan>");
            for (List<Outage> runs :
                    group(fault.getValue(), FailOverChart::name).values()) {
                y += ROW;
                bar(rows, y, runs, longest);
            }
        }
        return Plot.canvas(WIDTH, y + ROW).append(rows).append("</svg>\n").toString();
    }

    private static void bar(StringBuilder svg, int y, List<Outage> runs, double longest) {
        Outage any = runs.getFirst();
        Spread millis = Spread.of(runs.stream().map(Outage::gapMillis).toList());
        double end = BARS_LEFT + BARS_WIDTH * millis.median() / longest;
        Plot.label(svg, BARS_LEFT - 8, y, "end", Plot.escape(name(any)));
        svg.append(Plot.line(BARS_LEFT, y - 4, end, y - 4, Plot.color(any.system()), BAR));
        Plot.label(svg, end + 6, y, "start", Markdown.spread(millis));
    }

    private static Map<String, List<Outage>> group(List<Outage> outages, Function<Outage, String> key) {
        return outages.stream().collect(groupingBy(key, LinkedHashMap::new, toList()));
    }

    private static String heading(Outage outage) {
        String event = switch (outage.fault()) {
            case "kill" -> "the leader is killed";
            case "stop" -> "the leader hangs";
            default -> "a leadership transfer";
        };
        return "Milliseconds without writes after " + event + ": median (range)";
    }

    private static String name(Outage outage) {
        return SystemNames.of(outage.system()) + (outage.setting().equals("default") ? "" : ", tight timeouts");
    }
}
