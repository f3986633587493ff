package io.balsa.benchmarks.embedded;

/** One measurement, in the unit that the metric's title states. */
record Sample(Library library, Metric metric, double value) {}
