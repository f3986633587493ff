package io.balsa.benchmarks.report;

/** The latency of one kind of call at the leader and at a follower, in round trips between the servers. */
public record RoundTripCount(String system, String call, Spread atLeader, Spread atFollower) {}
