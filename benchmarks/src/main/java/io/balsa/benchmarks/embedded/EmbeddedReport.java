package io.balsa.benchmarks.embedded;

import io.balsa.benchmarks.report.Markdown;
import io.balsa.benchmarks.report.Spread;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;

/** Formats the samples as a Markdown report with the method, and as CSV. */
final class EmbeddedReport {
    private EmbeddedReport() {}

    static String table(List<Sample> samples) {
        Markdown table = Markdown.table("Median (range)", "Balsa", "Hazelcast");
        for (Metric metric : Metric.values()) {
            table.row(metric.title, cell(samples, Library.BALSA, metric), cell(samples, Library.HAZELCAST, metric));
        }
        return table.toString();
    }

    /** Subtracts the empty host's median from the metrics that were measured for it. */
    private static String cell(List<Sample> samples, Library library, Metric metric) {
        List<Double> empty = values(samples, Library.EMPTY, metric);
        double baseline = empty.isEmpty() ? 0 : Spread.of(empty).median();
        return Markdown.spread(Spread.of(values(samples, library, metric).stream()
                .map(value -> value - baseline)
                .toList()));
    }

    private static List<Double> values(List<Sample> samples, Library library, Metric metric) {
        return samples.stream()
                .filter(sample -> sample.library() == library && sample.metric() == metric)
                .map(Sample::value)
                .toList();
    }

    static String method(Hosts.Launch launch, int rounds, Durations durations) throws IOException {
        String template;
        try (InputStream file =
                Objects.requireNonNull(EmbeddedReport.class.getResourceAsStream("method.md.template"))) {
            template = new String(file.readAllBytes(), StandardCharsets.UTF_8);
        }
        return String.format(
                Locale.ROOT,
                template,
                String.join(" ", launch.javaOptions()),
                rounds,
                launch.ttlSeconds(),
                launch.ttlSeconds() / 4,
                durations.loadSeconds(),
                durations.warmUpSeconds(),
                durations.idleSeconds());
    }

    static String csv(List<Sample> samples) {
        return samples.stream()
                .map(sample -> String.format(
                        Locale.ROOT,
                        "%s,%s,%.3f\n",
                        sample.library().id(),
                        sample.metric().name().toLowerCase(Locale.ROOT),
                        sample.value()))
                .collect(Collectors.joining("", "system,metric,value\n", ""));
    }
}
