package io.balsa.benchmarks.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;

/** The measurements of one comparison so far, in chronological order. Not thread-safe. */
public final class Results {
    private final List<Run> runs = new ArrayList<>();
    private final List<Outage> outages = new ArrayList<>();
    private final List<ColdStart> coldStarts = new ArrayList<>();
    private final List<Lifecycle> lifecycles = new ArrayList<>();
    private final List<WatchLatency> watches = new ArrayList<>();
    private final List<Figure> figures = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private boolean failed;

    public void add(Run run) {
        runs.add(run);
    }

    public void add(Outage outage) {
        outages.add(outage);
    }

    public void add(ColdStart coldStart) {
        coldStarts.add(coldStart);
    }

    public void add(Lifecycle lifecycle) {
        lifecycles.add(lifecycle);
    }

    public void add(WatchLatency latency) {
        watches.add(latency);
    }

    public void add(Figure figure) {
        figures.add(figure);
    }

    /** Adds a note for the report's reader, such as a skipped system. */
    public void note(String note) {
        if (!notes.contains(note)) {
            notes.add(note);
        }
    }

    /** Adds a note about a measurement that failed. */
    public void fail(String note) {
        failed = true;
        note(note);
    }

    public boolean hasFailed() {
        return failed;
    }

    /** Returns how many of Balsa's operations failed without an injected fault, plus the writes that it lost. */
    public long balsaFailures() {
        return balsaSum(runs, Run::system, run -> run.result().failed())
                + balsaSum(
                        lifecycles,
                        Lifecycle::system,
                        run -> run.light().failed() + run.first().failed())
                + balsaSum(outages, Outage::system, Outage::lost);
    }

    private static <T> long balsaSum(List<T> all, Function<T, String> system, ToLongFunction<T> count) {
        return all.stream()
                .filter(each -> system.apply(each).startsWith("balsa"))
                .mapToLong(count)
                .sum();
    }

    public List<Run> runs() {
        return List.copyOf(runs);
    }

    public List<Outage> outages() {
        return List.copyOf(outages);
    }

    public List<ColdStart> coldStarts() {
        return List.copyOf(coldStarts);
    }

    public List<Lifecycle> lifecycles() {
        return List.copyOf(lifecycles);
    }

    public List<WatchLatency> watches() {
        return List.copyOf(watches);
    }

    public List<Figure> figures() {
        return List.copyOf(figures);
    }

    public List<String> notes() {
        return List.copyOf(notes);
    }

    /** Returns the runs grouped by case, in order of first appearance. */
    public Map<Run.Case, List<Run>> cases() {
        Map<Run.Case, List<Run>> cases = new LinkedHashMap<>();
        for (Run run : runs) {
            cases.computeIfAbsent(run.of(), key -> new ArrayList<>()).add(run);
        }
        return cases;
    }

    public static Spread spread(List<Run> rounds, ToDoubleFunction<Run> number) {
        return Spread.of(rounds.stream().map(number::applyAsDouble).toList());
    }
}
