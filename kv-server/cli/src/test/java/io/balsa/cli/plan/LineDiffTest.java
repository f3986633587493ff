package io.balsa.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.plan.LineDiff.Line;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A diff contains both texts, and abridging it hides only unchanged lines. */
final class LineDiffTest {
    private static List<String> without(char mark, List<Line> lines) {
        return lines.stream()
                .filter(line -> line.mark() != mark)
                .map(Line::text)
                .toList();
    }

    private static List<Line> changes(List<Line> lines) {
        return lines.stream()
                .filter(line -> line.mark() == '+' || line.mark() == '-')
                .toList();
    }

    private static void check(List<String> before, List<String> after) {
        List<Line> lines = LineDiff.compare(before, after);
        assertThat(without('+', lines)).isEqualTo(before);
        assertThat(without('-', lines)).isEqualTo(after);
        List<Line> abridged = LineDiff.abridge(lines);
        assertThat(changes(abridged)).isEqualTo(changes(lines));
        assertThat(abridged.stream()
                        .mapToInt(line -> line.mark() == '@'
                                ? Integer.parseInt(line.text().replaceAll("\\D", ""))
                                : 1)
                        .sum())
                .isEqualTo(lines.size());
    }

    @Test
    void diffIsCorrectForRandomTexts() {
        Random random = new Random(1);
        for (int i = 0; i < 1_000; i++) {
            check(
                    random.ints(random.nextInt(16), 0, 2)
                            .mapToObj(Integer::toString)
                            .toList(),
                    random.ints(random.nextInt(16), 0, 2)
                            .mapToObj(Integer::toString)
                            .toList());
        }
    }

    @Test
    void commonLinesBetweenChangesAreKept() {
        assertThat(changes(LineDiff.compare(List.of("a", "b", "c"), List.of("b", "c", "d"))))
                .containsExactly(new Line('-', "a"), new Line('+', "d"));
    }

    private static List<String> numbered(int count, IntFunction<String> line) {
        return IntStream.range(0, count).mapToObj(line).toList();
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void diffOfHugeTextsDoesNotTakeQuadraticTime() {
        List<String> before = numbered(300_000, i -> "a" + i);
        check(before, numbered(300_000, i -> "b" + i));
        check(before, numbered(300_000, i -> "a" + (300_000 - i)));
        check(before, List.of("a7"));
    }

    @Test
    void distantChangesInALargeTextAreShownAlone() {
        List<String> before = numbered(100_000, i -> "a" + i);
        List<String> after = numbered(100_000, i -> (i % 10_000 == 0 ? "b" : "a") + i);
        assertThat(changes(LineDiff.compare(before, after))).hasSize(20);
        assertThat(changes(LineDiff.compare(before, before.subList(0, 50_000)))).hasSize(50_000);
    }
}
