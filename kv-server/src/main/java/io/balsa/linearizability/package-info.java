/**
 * The linearizability checker used by the simulation, the Jepsen suite and {@code balsa verify}.
 *
 * <p>{@link io.balsa.linearizability.History} records operations,
 * {@link io.balsa.linearizability.LinearizabilityChecker} searches for a valid order for each key, and
 * {@link io.balsa.linearizability.CounterExample} reduces an invalid history to its contradictory responses.
 */
@NullMarked
package io.balsa.linearizability;

import org.jspecify.annotations.NullMarked;
