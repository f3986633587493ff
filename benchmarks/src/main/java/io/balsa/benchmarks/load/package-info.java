/**
 * The load: the same for every system that is measured.
 *
 * <p>A {@link io.balsa.benchmarks.load.Driver} knows one system's protocol and nothing of load: it starts an operation
 * for a numbered client and later says how it ended. {@link io.balsa.benchmarks.load.DriverLoad} runs a driver on the
 * load engine of {@code balsa bench}, in a closed or an open loop. {@link io.balsa.benchmarks.load.Latencies} reduces the
 * recorded histogram to the reported percentiles.
 *
 * <p>A closed loop asks less of a system that is slow: while an answer is late, its client sends nothing, so the late
 * moment is sampled once where an independent user would have met it many times (coordinated omission). So the
 * percentiles are given twice: as recorded, and corrected with the pace that the client would have kept.
 */
@NullMarked
package io.balsa.benchmarks.load;

import org.jspecify.annotations.NullMarked;
