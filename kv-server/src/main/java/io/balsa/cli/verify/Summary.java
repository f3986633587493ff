package io.balsa.cli.verify;

import com.fasterxml.jackson.core.JsonGenerator;
import io.balsa.cli.support.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Formats the results of a run as text or JSON. */
record Summary(VerifyResult judgement, Progress progress, FaultInjector disturbances) {
    String text() {
        StringBuilder text = new StringBuilder(
                switch (judgement.verdict()) {
                    case NO_VIOLATION -> "No violation in this run.\n";
                    case VIOLATION -> "VIOLATION: the cluster's responses break its consistency guarantees.\n";
                    case UNKNOWN -> "Unknown: the run was inconclusive.\n";
                });
        for (String violation : judgement.violations()) {
            text.append('\n').append(violation).append('\n');
        }
        judgement.doubts().forEach(doubt -> text.append("  ").append(doubt).append('\n'));
        text.append("\ncompleted  ").append(String.join(", ", seen())).append('\n');
        text.append("faults     ").append(String.join(", ", happened())).append('\n');
        for (Map.Entry<String, LongAdder> failure : progress.failures().entrySet()) {
            text.append("failed     ")
                    .append(failure.getValue())
                    .append(" × ")
                    .append(failure.getKey())
                    .append('\n');
        }
        disturbances
                .troubles()
                .forEach(trouble -> text.append("warning    ").append(trouble).append('\n'));
        if (judgement.verdict() == VerifyResult.Verdict.NO_VIOLATION) {
            text.append(
                    "\nA passing run does not prove correctness: other workloads or faults may reveal violations.\n");
        }
        return text.toString();
    }

    private List<String> seen() {
        List<String> seen = new ArrayList<>();
        for (Progress.Kind kind : Progress.Kind.values()) {
            seen.add(String.format(Locale.ROOT, "%,d %s", progress.done(kind), kind.plural));
        }
        return seen;
    }

    private List<String> happened() {
        List<String> happened = new ArrayList<>();
        happened.add("leadership was transferred " + times(disturbances.transfers()));
        disturbances.done().forEach((action, count) -> happened.add("the hook ran '" + action + "' " + times(count)));
        return happened;
    }

    private static String times(int count) {
        return count == 1 ? "once" : count + " times";
    }

    /** Writes the fields of the JSON summary. */
    void write(JsonGenerator json) throws IOException {
        json.writeStringField("verdict", judgement.verdict().word());
        Json.strings(json, "violations", judgement.violations());
        Json.strings(json, "doubts", judgement.doubts());
        json.writeNumberField("reads", progress.done(Progress.Kind.READ));
        json.writeNumberField("writes", progress.done(Progress.Kind.WRITE));
        json.writeNumberField("compareAndSets", progress.done(Progress.Kind.COMPARE_AND_SET));
        json.writeNumberField("locksHeld", progress.done(Progress.Kind.LOCK));
        json.writeNumberField("transfers", disturbances.transfers());
        json.writeObjectFieldStart("hook");
        for (Map.Entry<String, Integer> action : disturbances.done().entrySet()) {
            json.writeNumberField(action.getKey(), action.getValue());
        }
        json.writeEndObject();
        json.writeObjectFieldStart("failed");
        for (Map.Entry<String, LongAdder> failure : progress.failures().entrySet()) {
            json.writeNumberField(failure.getKey(), failure.getValue().sum());
        }
        json.writeEndObject();
        Json.strings(json, "troubles", disturbances.troubles());
    }
}
