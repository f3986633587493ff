/**
 * Runs a command only while a lease is alive, for {@code balsa lock} and {@code balsa elect}.
 *
 * <p>{@link io.balsa.cli.supervisor.Supervisor} decides when a {@code Job} starts and stops. {@code PosixJob} runs it in a process group,
 * shares the terminal with it, and has a {@code Watchdog} stop it if this process cannot. {@code PortableJob} is the fallback without
 * native calls. Signal handlers only queue signals; one thread does everything else.
 */
@NullMarked
package io.balsa.cli.supervisor;

import org.jspecify.annotations.NullMarked;
