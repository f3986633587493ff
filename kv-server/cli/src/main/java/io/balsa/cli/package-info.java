/**
 * The client commands, such as {@code get}, {@code put} and {@code watch}. Each is a thin layer over the Java client;
 * {@link io.balsa.cli.Balsa} is the top-level command.
 *
 * <p>Results go to standard output as text or, with {@code --output json}, as JSON (one document per line for a
 * listing). An error is one line on standard error. The exit codes are:
 *
 * <ul>
 *   <li>0: success
 *   <li>1: not found, or the lease has expired; for {@code doctor} and {@code verify}, a problem was found
 *   <li>2: invalid usage
 *   <li>3: a precondition failed, and nothing changed
 *   <li>4: not applied: the request was rejected or denied, or no server was available
 *   <li>5: unknown outcome: the write may have been applied, or may still be
 *   <li>6: the command succeeded, but its output could not be written
 *   <li>7: the reload command of {@code pull} failed
 * </ul>
 *
 * <p>{@code lock} and {@code elect} return the exit code of the command that they run, and use 123 to 127 for their own
 * errors.
 */
@NullMarked
package io.balsa.cli;

import org.jspecify.annotations.NullMarked;
