package io.balsa.benchmarks.slow;

import io.balsa.benchmarks.light.Sample;
import io.balsa.benchmarks.light.Sample.Outcome;
import io.balsa.benchmarks.light.Sample.Series;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Stores each trial as a CSV file of samples, preceded by {@code # name=value} lines. */
final class TrialFiles {
    private static final String HEADER = "series,client,seconds,millis,outcome";

    private TrialFiles() {}

    /** Adds a trial to those in the directory. */
    static void add(Path directory, Trial trial) throws IOException {
        List<String> lines = new ArrayList<>(List.of(
                "# system=" + trial.system(),
                "# setup=" + trial.setup(),
                "# fault=" + trial.fault().name(),
                "# seconds=" + trial.seconds(),
                "# shortLocksLost=" + trial.counts().shortLocksLost(),
                "# longLocksLost=" + trial.counts().longLocksLost(),
                "# leaderChanges=" + trial.counts().leaderChanges(),
                "# transfers=" + trial.counts().transfers(),
                "# handoverSeconds=" + trial.handoverSeconds(),
                "# fullLoadPuts=" + trial.fullLoadPuts(),
                HEADER));
        for (Sample sample : trial.samples()) {
            lines.add(String.format(
                    Locale.ROOT,
                    "%s,%d,%.4f,%.3f,%s",
                    sample.series(),
                    sample.client(),
                    sample.seconds(),
                    sample.millis(),
                    sample.outcome()));
        }
        // The time orders the runs, and keeps names distinct when directories are merged.
        String name = trial.system() + "_" + trial.fault() + "_" + System.currentTimeMillis() + ".csv";
        Files.write(directory.resolve(name), lines, StandardOpenOption.CREATE_NEW);
    }

    /** Reads all trials, ordered by system, fault and time. */
    static List<Trial> readAll(Path directory) throws IOException {
        List<Trial> trials = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(path -> path.toString().endsWith(".csv"))
                    .sorted()
                    .toList()) {
                try {
                    trials.add(parse(Files.readAllLines(file)));
                } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
                    throw new IOException(file + " is not a result of this benchmark", malformed);
                }
            }
        }
        return trials;
    }

    private static Trial parse(List<String> lines) {
        return new Trial(
                field(lines, "system"),
                field(lines, "setup"),
                Fault.valueOf(field(lines, "fault")),
                Integer.parseInt(field(lines, "seconds")),
                new Counts(
                        Long.parseLong(field(lines, "shortLocksLost")),
                        Long.parseLong(field(lines, "longLocksLost")),
                        Long.parseLong(field(lines, "leaderChanges")),
                        Long.parseLong(field(lines, "transfers"))),
                Double.parseDouble(field(lines, "handoverSeconds")),
                Long.parseLong(field(lines, "fullLoadPuts")),
                lines.stream()
                        .skip(lines.indexOf(HEADER) + 1L)
                        .map(TrialFiles::sample)
                        .toList());
    }

    private static String field(List<String> lines, String name) {
        String prefix = "# " + name + "=";
        return lines.stream()
                .filter(line -> line.startsWith(prefix))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("missing field " + name))
                .substring(prefix.length());
    }

    private static Sample sample(String line) {
        String[] cells = line.split(",", -1);
        return new Sample(
                Series.valueOf(cells[0]),
                Integer.parseInt(cells[1]),
                Double.parseDouble(cells[2]),
                Double.parseDouble(cells[3]),
                Outcome.valueOf(cells[4]));
    }
}
