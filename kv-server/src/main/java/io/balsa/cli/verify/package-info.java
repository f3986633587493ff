/**
 * {@code balsa verify}: puts a bounded load on a cluster for staging, disturbs it meanwhile, and judges what the clients saw.
 *
 * <p>{@link io.balsa.cli.verify.VerifyCommand} is the command. {@code KeyClient} reads and writes, {@code LockClient} holds locks and writes under
 * their fences, {@code FaultInjector} hands leadership over and calls the operator's hook. {@link io.balsa.linearizability} judges the keys and {@code
 * LockChecker} the locks; {@code Outcome} is what can be said of both, and {@code ResultFiles} the files that show it.
 */
@NullMarked
package io.balsa.cli.verify;

import org.jspecify.annotations.NullMarked;
