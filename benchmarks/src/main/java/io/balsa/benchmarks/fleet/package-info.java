/**
 * Thousands of mostly idle application instances on one cluster. Each has its own connections, a key on a lease, a watch
 * and a place in an election. {@link io.balsa.benchmarks.fleet.FleetTrial} runs the faults, and
 * {@link io.balsa.benchmarks.fleet.Generator} processes run the instances.
 */
@NullMarked
package io.balsa.benchmarks.fleet;

import org.jspecify.annotations.NullMarked;
