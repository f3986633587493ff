/**
 * {@code balsa verify}: runs a bounded load against a staging cluster, injects faults and checks the results.
 *
 * <p>{@code KeyClient} and {@code LockClient} generate the load, and {@code FaultInjector} the faults.
 * {@link io.balsa.linearizability} checks the keys and {@code LockChecker} the locks; {@code ResultFiles} saves the
 * histories.
 */
@NullMarked
package io.balsa.cli.verify;

import org.jspecify.annotations.NullMarked;
