package io.balsa.tools.compatibility.outages;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;

/** What the clients have done in one row. */
final class Figures {
    static final double NO_LIMIT = Double.POSITIVE_INFINITY;

    /**
     * A measured value and its upper limit.
     *
     * @param isTime whether the value depends on the machine's speed
     * @param detail what helps to explain a value above the limit
     */
    record Figure(String name, double value, double limit, boolean isTime, Object detail) {
        boolean isMissed() {
            return value > limit;
        }

        @Override
        public String toString() {
            return (name + ": " + format(value) + ", limit " + format(limit) + " " + detail).strip();
        }
    }

    final List<Figure> all = new ArrayList<>();

    void count(String name, double value, double limit, Object detail) {
        all.add(new Figure(name, value, limit, false, detail));
    }

    /** Records findings of which there must be none. */
    void none(String name, List<?> found) {
        count(name, found.size(), 0, found);
    }

    void time(String name, double value, double limit, Object detail) {
        all.add(new Figure(name, value, limit, true, detail));
    }

    List<Figure> missedCounts() {
        return all.stream()
                .filter(figure -> figure.isMissed() && !figure.isTime())
                .toList();
    }

    static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    static String format(double value) {
        return value == NO_LIMIT
                ? ""
                : BigDecimal.valueOf(value)
                        .setScale(2, RoundingMode.HALF_UP)
                        .stripTrailingZeros()
                        .toPlainString();
    }
}
