package io.balsa.cli.plan;

import java.util.ArrayList;
import java.util.List;

/** Compares two texts line by line, using their longest common subsequence. */
final class LineDiff {
    /**
     * Limits the size of the longest-common-subsequence table. A changed region that needs a larger one is reported as
     * completely replaced.
     */
    private static final long TABLE_CELLS_MAX = 4_000_000;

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
        int i = 0;
        int j = 0;
        if (!before.isEmpty() && !after.isEmpty() && (long) before.size() * after.size() <= TABLE_CELLS_MAX) {
            int[][] common = commonLengths(before, after);
            while (i < before.size() && j < after.size()) {
                if (before.get(i).equals(after.get(j))) {
                    lines.add(new Line(' ', before.get(i++)));
                    j++;
                } else if (common[i + 1][j] >= common[i][j + 1]) {
                    lines.add(new Line('-', before.get(i++)));
                } else {
                    lines.add(new Line('+', after.get(j++)));
                }
            }
        }
        add(lines, '-', before.subList(i, before.size()));
        add(lines, '+', after.subList(j, after.size()));
    }

    /** Element {@code [i][j]} is the length of the longest common subsequence of the suffixes from i and from j. */
    private static int[][] commonLengths(List<String> before, List<String> after) {
        int[][] common = new int[before.size() + 1][after.size() + 1];
        for (int i = before.size() - 1; i >= 0; i--) {
            for (int j = after.size() - 1; j >= 0; j--) {
                common[i][j] = before.get(i).equals(after.get(j))
                        ? common[i + 1][j + 1] + 1
                        : Math.max(common[i + 1][j], common[i][j + 1]);
            }
        }
        return common;
    }

    private static void add(List<Line> lines, char mark, List<String> texts) {
        texts.forEach(text -> lines.add(new Line(mark, text)));
    }
}
