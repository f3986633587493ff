package io.balsa.benchmarks.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Draws curves as an SVG image with logarithmic axes, since throughput and latency span orders of magnitude. A point's
 * range is a vertical bar. The image needs no scripts or embedded fonts, and is readable on light and dark backgrounds.
 */
public final class Plot {
    private static final int WIDTH = 760;
    private static final int HEIGHT = 420;
    private static final int LEFT = 80;
    private static final int RIGHT = 170;
    private static final int TOP = 40;
    private static final int BOTTOM = 50;
    private static final int LEGEND_LINE = 20;
    private static final String LOGARITHMIC = " (logarithmic)";

    private final String title;
    private final String xLabel;
    private final String yLabel;
    private final boolean linearX;
    private final Map<String, List<Point>> curves = new LinkedHashMap<>();
    private final Map<String, Double> marks = new LinkedHashMap<>();

    Plot(String title, String xLabel, String yLabel) {
        this(title, xLabel, yLabel, false);
    }

    private Plot(String title, String xLabel, String yLabel, boolean linearX) {
        this.title = title;
        this.xLabel = linearX ? xLabel : xLabel + LOGARITHMIC;
        this.yLabel = yLabel + LOGARITHMIC;
        this.linearX = linearX;
    }

    /** Creates a plot with a linear horizontal axis. */
    public static Plot overTime(String title, String xLabel, String yLabel) {
        return new Plot(title, xLabel, yLabel, true);
    }

    private record Point(double x, Spread y) {}

    /** Adds a point, unless a logarithmic axis cannot show it. */
    public void add(String curve, double x, Spread y) {
        if ((linearX || x > 0) && y.median() > 0 && y.least() > 0) {
            curves.computeIfAbsent(curve, key -> new ArrayList<>()).add(new Point(x, y));
        }
    }

    /** Marks an event with a vertical line. */
    void mark(String event, double x) {
        marks.put(event, x);
    }

    /** Returns whether at least one curve has two points. */
    boolean isWorthDrawing() {
        return curves.values().stream().anyMatch(points -> points.size() > 1);
    }

    public String svg() {
        Axis x = axis(point -> new double[] {point.x()}, LEFT, WIDTH - RIGHT, linearX);
        Axis y = axis(point -> new double[] {point.y().least(), point.y().greatest()}, HEIGHT - BOTTOM, TOP, false);
        StringBuilder svg = canvas(WIDTH, HEIGHT);
        label(svg, LEFT, TOP - 18, "start", "<tspan font-weight=\"bold\">" + escape(title) + "</tspan>");
        label(svg, (LEFT + WIDTH - RIGHT) / 2.0, HEIGHT - 12, "middle", escape(xLabel));
        svg.append(text(
                "<text transform=\"translate(16 %d) rotate(-90)\" text-anchor=\"middle\">%s</text>%n",
                (TOP + HEIGHT - BOTTOM) / 2, escape(yLabel)));
        grid(svg, x, y);
        marks.forEach((event, at) -> {
            svg.append(line(x.at(at), TOP, x.at(at), HEIGHT - BOTTOM, "#000000", 1));
            label(svg, x.at(at) + 4, HEIGHT - BOTTOM - 6, "start", escape(event));
        });
        int number = 0;
        for (Map.Entry<String, List<Point>> curve : curves.entrySet()) {
            curve(svg, curve.getKey(), curve.getValue(), number++, x, y);
        }
        return svg.append("</svg>\n").toString();
    }

    static StringBuilder canvas(int width, int height) {
        return new StringBuilder(text(
                "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 %d %d\" font-family=\"sans-serif\""
                        + " font-size=\"12\">%n<rect width=\"%d\" height=\"%d\" fill=\"#ffffff\"/>%n",
                width, height, width, height));
    }

    private interface Values {
        double[] of(Point point);
    }

    private Axis axis(Values values, double from, double to, boolean linear) {
        double least = Double.MAX_VALUE;
        double greatest = 0;
        for (List<Point> points : curves.values()) {
            for (Point point : points) {
                for (double value : values.of(point)) {
                    least = Math.min(least, value);
                    greatest = Math.max(greatest, value);
                }
            }
        }
        double margin = linear ? 1 : 1.2;
        return new Axis(least / margin, greatest * margin, from, to, linear);
    }

    private record Axis(double least, double greatest, double from, double to, boolean linear) {
        double at(double value) {
            if (linear) {
                return from + (to - from) * (value - least) / (greatest - least);
            }
            return from + (to - from) * Math.log(value / least) / Math.log(greatest / least);
        }

        List<Double> ticks() {
            return linear ? linearTicks() : logarithmicTicks();
        }

        /** Returns 2 to 20 consecutive multiples of a power of ten. */
        private List<Double> linearTicks() {
            List<Double> ticks = new ArrayList<>();
            double step = Math.pow(10, Math.floor(Math.log10((greatest - least) / 2)));
            for (int i = (int) Math.ceil(least / step); step > 0 && i * step <= greatest; i++) {
                ticks.add(i * step);
            }
            return ticks;
        }

        /** Returns 1, 2 and 5 times each power of ten, or only the powers if the range is wide. */
        private List<Double> logarithmicTicks() {
            List<Double> ticks = new ArrayList<>();
            boolean crowded = greatest / least > 10_000;
            for (double power = Math.pow(10, Math.floor(Math.log10(least))); power <= greatest; power *= 10) {
                for (double tick : crowded ? new double[] {power} : new double[] {power, 2 * power, 5 * power}) {
                    if (tick >= least && tick <= greatest) {
                        ticks.add(tick);
                    }
                }
            }
            return ticks;
        }
    }

    private static void grid(StringBuilder svg, Axis x, Axis y) {
        for (double tick : x.ticks()) {
            svg.append(line(x.at(tick), TOP, x.at(tick), HEIGHT - BOTTOM, "#dddddd", 1));
            label(svg, x.at(tick), HEIGHT - BOTTOM + 16, "middle", tickText(tick));
        }
        for (double tick : y.ticks()) {
            svg.append(line(LEFT, y.at(tick), WIDTH - RIGHT, y.at(tick), "#dddddd", 1));
            label(svg, LEFT - 6, y.at(tick) + 4, "end", tickText(tick));
        }
    }

    /** Returns the color of the system with which a curve's name starts. It is the same in all charts. */
    static String color(String curve) {
        return switch (curve.split("[^a-z]", 2)[0]) {
            case "balsa" -> "#0072b2";
            case "etcd" -> "#d55e00";
            case "zookeeper" -> "#009e73";
            default -> "#999999";
        };
    }

    private void curve(StringBuilder svg, String name, List<Point> points, int number, Axis x, Axis y) {
        String color = color(name);
        // Dashes distinguish the variants of one system.
        long variant = curves.keySet().stream()
                .limit(number)
                .map(Plot::color)
                .filter(color::equals)
                .count();
        svg.append(text("<g stroke-dasharray=\"%s\">%n", variant == 0 ? "none" : (3 * variant) + " 3"));
        StringBuilder path = new StringBuilder();
        for (Point point : points) {
            double px = x.at(point.x());
            double py = y.at(point.y().median());
            path.append(text("%s%.1f %.1f", path.isEmpty() ? "M" : " L", px, py));
            svg.append(line(px, y.at(point.y().least()), px, y.at(point.y().greatest()), color, 1));
            svg.append(text("<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3.5\" fill=\"%s\"/>%n", px, py, color));
        }
        svg.append(text("<path d=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"2\"/>%n", path, color));
        int legendY = TOP + 10 + number * LEGEND_LINE;
        svg.append(line(WIDTH - RIGHT + 12, legendY, WIDTH - RIGHT + 32, legendY, color, 3));
        label(svg, WIDTH - RIGHT + 38, legendY + 4, "start", escape(SystemNames.of(name)));
        svg.append("</g>\n");
    }

    static String line(double x1, double y1, double x2, double y2, String color, int width) {
        return text(
                "<line x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\" stroke=\"%s\" stroke-width=\"%d\"/>%n",
                x1, y1, x2, y2, color, width);
    }

    static void label(StringBuilder svg, double x, double y, String anchor, String content) {
        svg.append(text("<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\">%s</text>%n", x, y, anchor, content));
    }

    private static String tickText(double tick) {
        return tick == Math.rint(tick) || tick >= 1 ? text("%,.0f", tick) : text("%.3g", tick);
    }

    static String escape(String plain) {
        return plain.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }

    static String text(String format, Object... arguments) {
        return String.format(Locale.ROOT, format, arguments);
    }
}
