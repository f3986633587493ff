package io.balsa.benchmarks.cluster;

/** The timeouts with which members detect failures. */
public enum Tuning {
    /** The system's defaults. */
    DEFAULT,
    /** The shortest timeouts that were stable under load on two cores. */
    TIGHT
}
