/**
 * Compares Balsa with alternative systems, in one run on one machine.
 *
 * <p>{@link io.balsa.benchmarks.Compare} parses the command line. {@link io.balsa.benchmarks.Rounds} runs the workloads
 * on fresh clusters, and {@link io.balsa.benchmarks.FailOvers} kills and pauses leaders under a light load.
 * {@link io.balsa.benchmarks.report} writes the results.
 */
@NullMarked
package io.balsa.benchmarks;

import org.jspecify.annotations.NullMarked;
