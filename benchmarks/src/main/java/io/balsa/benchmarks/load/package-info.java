/**
 * Load generation, which is the same for every measured system.
 *
 * <p>A {@link io.balsa.benchmarks.load.Driver} implements one system's protocol: it starts an operation for a numbered
 * client and later reports the outcome. {@link io.balsa.benchmarks.load.DriverLoad} runs a driver on the load engine of
 * {@code balsa bench}, in a closed or an open loop. {@link io.balsa.benchmarks.load.Latencies} reduces the recorded
 * histogram to the reported percentiles.
 *
 * <p>A closed loop understates stalls. A client sends nothing while it waits, so a stall is sampled once although
 * independent users would have met it many times (coordinated omission). Percentiles are therefore reported twice: as
 * recorded, and corrected for the pace that the client would otherwise have kept.
 */
@NullMarked
package io.balsa.benchmarks.load;

import org.jspecify.annotations.NullMarked;
