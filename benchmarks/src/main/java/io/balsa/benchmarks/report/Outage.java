package io.balsa.benchmarks.report;

/**
 * One leader failure, as the clients saw it.
 *
 * @param setting the servers' timeouts: {@code default} or {@code tight}
 * @param fault {@code kill}, {@code stop} or {@code transfer}
 * @param gapMillis the longest time in which no client had a write acknowledged
 * @param slowestClientMillis the longest time in which any single client had none
 * @param acknowledged the number of acknowledged writes, from before the fault until after the recovery
 * @param lost how many of those were missing afterwards
 */
public record Outage(
        String system,
        String setting,
        String fault,
        int attempt,
        double gapMillis,
        double slowestClientMillis,
        int acknowledged,
        int lost) {}
