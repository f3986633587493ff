package io.balsa.cli.verify;

import io.balsa.linearizability.CounterExample;
import io.balsa.linearizability.History;
import io.balsa.linearizability.LinearizabilityChecker;
import io.balsa.linearizability.Operation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * The verdict on a run.
 *
 * @param violations a description of each violation, with the smallest part of the run that shows it
 * @param doubts the reasons why the run is inconclusive if there are no violations
 */
record VerifyResult(List<String> violations, List<String> doubts) {
    enum Verdict {
        NO_VIOLATION,
        VIOLATION,
        UNKNOWN;

        /** Returns the name used in JSON output, such as {@code no-violation}. */
        String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    VerifyResult {
        violations = List.copyOf(violations);
        doubts = List.copyOf(doubts);
    }

    static VerifyResult of(History history, Collection<LockHold> holds, Progress progress, FaultInjector faults) {
        List<String> violations = new ArrayList<>(LockChecker.violations(holds));
        List<String> doubts = new ArrayList<>();
        LinearizabilityChecker.Verdict verdict = LinearizabilityChecker.check(history);
        if (verdict instanceof LinearizabilityChecker.Verdict.Violation violation) {
            violations.addFirst(text(violation, CounterExample.of(history)));
        } else if (verdict instanceof LinearizabilityChecker.Verdict.TooHard tooHard) {
            doubts.add("the history of " + tooHard.key() + " was too complex to check; try a lower --rate");
        }
        for (Progress.Kind kind : Progress.Kind.values()) {
            if (!progress.isEnough(kind)) {
                doubts.add("too few operations completed: only " + progress.done(kind) + " " + kind.plural);
            }
        }
        if (faults.hasMissingFaults()) {
            doubts.add("none of the planned faults was injected");
        }
        return new VerifyResult(violations, doubts);
    }

    private static String text(
            LinearizabilityChecker.Verdict.Violation violation,
            @org.jspecify.annotations.Nullable CounterExample shown) {
        if (shown == null) {
            return violation.explanation().strip();
        }
        StringBuilder text = new StringBuilder(
                "These responses are not linearizable; no sequential order of the operations explains them:");
        for (Operation answer : shown.answers()) {
            text.append("\n  ").append(answer);
        }
        if (shown.otherWrites() > 0) {
            text.append("\nThis holds regardless of the outcome of the other writes to ")
                    .append(shown.answers().getFirst().key())
                    .append(" up to that point. Number of such writes: ")
                    .append(shown.otherWrites());
        }
        return text.toString();
    }

    Verdict verdict() {
        return !violations.isEmpty() ? Verdict.VIOLATION : doubts.isEmpty() ? Verdict.NO_VIOLATION : Verdict.UNKNOWN;
    }
}
