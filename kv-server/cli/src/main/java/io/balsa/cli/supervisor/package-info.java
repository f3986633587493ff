/**
 * Runs a command only while a lease is alive, for {@code balsa lock} and {@code balsa elect}.
 *
 * <p>{@link io.balsa.cli.supervisor.Supervisor} decides when a {@code Job} starts and stops. The job runs in a process group, shares the
 * terminal, and has a {@code Watchdog} stop it if this process cannot. Signal handlers only queue signals; one thread does everything else.
 */
@NullMarked
package io.balsa.cli.supervisor;

import org.jspecify.annotations.NullMarked;
