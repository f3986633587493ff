package io.balsa.cli.verify;

import io.balsa.cli.support.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import tools.jackson.core.JsonGenerator;

/** Formats the results of a run as text or JSON. */
record Summary(VerifyResult result, Progress progress, FaultInjector faults) {
    String text() {
        StringBuilder text = new StringBuilder(
                switch (result.verdict()) {
                    case NO_VIOLATION -> "No violation in this run.\n";
                    case VIOLATION -> "VIOLATION: the cluster's responses break its consistency guarantees.\n";
                    case UNKNOWN -> "Unknown: the run was inconclusive.\n";
                });
        for (String violation : result.violations()) {
            text.append('\n').append(violation).append('\n');
        }
        result.doubts().forEach(doubt -> text.append("  ").append(doubt).append('\n'));
        text.append("\ncompleted  ")
                .append(String.join(", ", completedCounts()))
                .append('\n');
        text.append("faults     ").append(String.join(", ", injectedFaults())).append('\n');
        for (Map.Entry<String, LongAdder> failure : progress.failures().entrySet()) {
            text.append("failed     ")
                    .append(failure.getValue())
                    .append(" × ")
                    .append(failure.getKey())
                    .append('\n');
        }
        faults.warnings()
                .forEach(warning -> text.append("warning    ").append(warning).append('\n'));
        if (result.verdict() == VerifyResult.Verdict.NO_VIOLATION) {
            text.append(
                    "\nA passing run does not prove correctness: other workloads or faults may reveal violations.\n");
        }
        return text.toString();
    }

    private List<String> completedCounts() {
        List<String> completedCounts = new ArrayList<>();
        for (Progress.Kind kind : Progress.Kind.values()) {
            completedCounts.add(String.format(Locale.ROOT, "%,d %s", progress.done(kind), kind.plural));
        }
        return completedCounts;
    }

    private List<String> injectedFaults() {
        List<String> injectedFaults = new ArrayList<>();
        injectedFaults.add("leadership was transferred " + times(faults.transfers()));
        faults.done().forEach((action, count) -> injectedFaults.add("the hook ran '" + action + "' " + times(count)));
        return injectedFaults;
    }

    private static String times(int count) {
        return count == 1 ? "once" : count + " times";
    }

    void write(JsonGenerator json) {
        json.writeStringProperty("verdict", result.verdict().word());
        Json.strings(json, "violations", result.violations());
        Json.strings(json, "doubts", result.doubts());
        json.writeNumberProperty("reads", progress.done(Progress.Kind.READ));
        json.writeNumberProperty("writes", progress.done(Progress.Kind.WRITE));
        json.writeNumberProperty("compareAndSets", progress.done(Progress.Kind.COMPARE_AND_SET));
        json.writeNumberProperty("locksHeld", progress.done(Progress.Kind.LOCK));
        json.writeNumberProperty("transfers", faults.transfers());
        json.writeObjectPropertyStart("hook");
        for (Map.Entry<String, Integer> action : faults.done().entrySet()) {
            json.writeNumberProperty(action.getKey(), action.getValue());
        }
        json.writeEndObject();
        json.writeObjectPropertyStart("failed");
        for (Map.Entry<String, LongAdder> failure : progress.failures().entrySet()) {
            json.writeNumberProperty(failure.getKey(), failure.getValue().sum());
        }
        json.writeEndObject();
        Json.strings(json, "troubles", faults.warnings());
    }
}
