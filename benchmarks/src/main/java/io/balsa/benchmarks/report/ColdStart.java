package io.balsa.benchmarks.report;

/** The time from starting the first process of a new cluster to its first acknowledged write. */
public record ColdStart(String servers, int nodes, double seconds) {}
