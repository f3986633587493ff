package io.balsa.benchmarks.slow;

/** The numbers of lost locks and leadership events in one trial. */
record Counts(long shortLocksLost, long longLocksLost, long leaderChanges, long transfers) {}
