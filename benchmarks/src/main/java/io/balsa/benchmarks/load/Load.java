package io.balsa.benchmarks.load;

import java.time.Duration;

/**
 * The parameters of one run.
 *
 * @param clients the number of operations in flight: exact in a closed loop, a maximum in an open loop
 * @param keys the number of keys, which are chosen uniformly
 * @param warmUp the time before recording starts
 * @param measured the duration of the recording
 * @param operationTimeout the time after which an operation counts as failed, and its client continues
 */
public record Load(
        Workload workload, int clients, long keys, Duration warmUp, Duration measured, Duration operationTimeout) {}
