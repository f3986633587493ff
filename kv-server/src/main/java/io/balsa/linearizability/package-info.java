/**
 * What clients of a store did and saw, and whether one store that does one thing after the other could have told them so. The simulation, the
 * Jepsen suite and {@code balsa verify} are all judged here.
 *
 * <p>{@link io.balsa.linearizability.History} records; {@link io.balsa.linearizability.LinearizabilityChecker} judges it, key by key, by a {@code
 * RegisterSearch} for an order that a {@code Register} allows; {@link io.balsa.linearizability.CounterExample} finds the few answers that contradict
 * each other in a history that is wrong.
 */
@NullMarked
package io.balsa.linearizability;

import org.jspecify.annotations.NullMarked;
