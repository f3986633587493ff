/**
 * The command line for people and scripts: {@code get}, {@code put}, {@code txn}, {@code watch} and so on, each a thin layer
 * over the Java client.
 *
 * <p>Results go to standard output, as text or as JSON ({@code --output json}: one document, or one a line for a
 * listing); an error is one line on standard error. The exit code says what may be concluded, as everywhere in Balsa:
 *
 * <pre>
 * 0  it worked
 * 1  what was named was not found, or the lease is over
 * 2  the command line is wrong
 * 3  a condition did not hold; nothing changed
 * 4  not applied: refused, not allowed (401, 403), or no server could be asked
 * 5  unknown: the write may have been applied, or may yet be
 * </pre>
 *
 * <p>{@code lock} and {@code elect} run other commands and end with their exit codes; their own are 123 to 127. For {@code doctor} and {@code
 * verify}, 1 means that something is wrong.
 *
 * <p>{@link io.balsa.cli.Balsa} is the top command. {@code ClientOptions} is what every command shares and opens the client;
 * {@code ExitCodes} maps failures; {@code TokenIssuingCommand} hands over new tokens, which are shown once.
 */
@NullMarked
package io.balsa.cli;

import org.jspecify.annotations.NullMarked;
