package io.balsa.benchmarks.report;

/**
 * The result of one system in one round of an operation.
 *
 * @param row the operation's name on the command line
 * @param title its description for readers
 */
public record Figure(String row, String title, Unit unit, String system, int round, double value) {
    /** A rate is better if it is higher, and a time if it is lower. */
    public enum Unit {
        PER_SECOND,
        MILLISECONDS;

        /** Returns the factor by which {@code value} is better than {@code other}, or NaN unless both are positive. */
        double advantage(double value, double other) {
            if (value <= 0 || other <= 0) {
                return Double.NaN;
            }
            return this == PER_SECOND ? value / other : other / value;
        }

        @Override
        public String toString() {
            return this == PER_SECOND ? "/s" : "ms";
        }
    }
}
