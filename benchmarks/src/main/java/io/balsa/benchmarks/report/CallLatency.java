package io.balsa.benchmarks.report;

/** The median latency of one kind of call beside other clients' writes, and the simulated delay of a flush. */
public record CallLatency(String system, String call, int calls, long failed, double millis, long flushMillis) {}
