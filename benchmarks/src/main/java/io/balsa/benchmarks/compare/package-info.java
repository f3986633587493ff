/**
 * Compares Balsa with alternative systems, in one run on one machine.
 *
 * <p>{@link io.balsa.benchmarks.compare.Compare} parses the command line.
 * {@link io.balsa.benchmarks.compare.Rounds} runs the workloads on fresh clusters, and
 * {@link io.balsa.benchmarks.compare.FailOvers} kills and pauses leaders under a light load.
 * {@link io.balsa.benchmarks.report} writes the results.
 */
@NullMarked
package io.balsa.benchmarks.compare;

import org.jspecify.annotations.NullMarked;
