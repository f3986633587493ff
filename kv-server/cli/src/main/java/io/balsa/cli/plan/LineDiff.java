package io.balsa.cli.plan;

import com.github.difflib.algorithm.Change;
import com.github.difflib.algorithm.DiffAlgorithmListener;
import com.github.difflib.algorithm.myers.MyersDiff;
import com.github.difflib.patch.DeltaType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CancellationException;

/** Compares two texts line by line. */
final class LineDiff {
    /**
     * Limits the number of lines times the number of changes, to which the time of Myers' algorithm is proportional. A
     * changed region that needs more is reported as completely replaced.
     */
    private static final long STEPS_MAX = 32_000_000;

    private static final int CONTEXT_LINES = 2;

    private LineDiff() {}

    /** @param mark {@code -} for a removed line, {@code +} for an added one, and a space for an unchanged one */
    record Line(char mark, String text) {}

    /** Returns all lines of both texts, in order. */
    static List<Line> compare(List<String> before, List<String> after) {
        int shorter = Math.min(before.size(), after.size());
        int head = 0;
        while (head < shorter && before.get(head).equals(after.get(head))) {
            head++;
        }
        int tail = 0;
        while (head + tail < shorter
                && before.get(before.size() - 1 - tail).equals(after.get(after.size() - 1 - tail))) {
            tail++;
        }
        List<Line> lines = new ArrayList<>();
        add(lines, ' ', before.subList(0, head));
        addMiddle(lines, before.subList(head, before.size() - tail), after.subList(head, after.size() - tail));
        add(lines, ' ', before.subList(before.size() - tail, before.size()));
        return lines;
    }

    /** Replaces each run of unchanged lines that are far from any change with a note. */
    static List<Line> abridge(List<Line> lines) {
        List<Line> kept = new ArrayList<>();
        int start = 0;
        while (start < lines.size()) {
            int end = start;
            while (end < lines.size() && lines.get(end).mark() == ' ') {
                end++;
            }
            int from = start == 0 ? 0 : start + CONTEXT_LINES;
            int to = end == lines.size() ? end : end - CONTEXT_LINES;
            int next = Math.min(end + 1, lines.size());
            if (to - from > 1) {
                kept.addAll(lines.subList(start, from));
                kept.add(new Line('@', (to - from) + " unchanged lines"));
                kept.addAll(lines.subList(to, next));
            } else {
                kept.addAll(lines.subList(start, next));
            }
            start = next;
        }
        return kept;
    }

    private static void addMiddle(List<Line> lines, List<String> before, List<String> after) {
        int at = 0;
        for (Change change : changes(before, after)) {
            add(lines, ' ', before.subList(at, change.startOriginal));
            add(lines, '-', before.subList(change.startOriginal, change.endOriginal));
            add(lines, '+', after.subList(change.startRevised, change.endRevised));
            at = change.endOriginal;
        }
        add(lines, ' ', before.subList(at, before.size()));
    }

    private static List<Change> changes(List<String> before, List<String> after) {
        List<Change> replaced = List.of(new Change(DeltaType.CHANGE, 0, before.size(), 0, after.size()));
        if (Collections.disjoint(new HashSet<>(before), after)) {
            return replaced;
        }
        try {
            return new MyersDiff<String>()
                    .computeDiff(before, after, new StepLimit()).stream()
                            .sorted(Comparator.comparingInt(change -> change.startOriginal))
                            .toList();
        } catch (CancellationException tooDifferent) {
            return replaced;
        }
    }

    private static final class StepLimit implements DiffAlgorithmListener {
        @Override
        public void diffStart() {}

        @Override
        public void diffStep(int changes, int lines) {
            if ((long) changes * lines > STEPS_MAX) {
                throw new CancellationException();
            }
        }

        @Override
        public void diffEnd() {}
    }

    private static void add(List<Line> lines, char mark, List<String> texts) {
        texts.forEach(text -> lines.add(new Line(mark, text)));
    }
}
