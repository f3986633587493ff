/**
 * Fault injection on real disks and processes. {@link Faults}, the {@code kv-server/faults} command, runs each
 * {@link Scenario} on three servers with separate loop-mounted file systems. {@link Load} writes and reads meanwhile,
 * and {@link io.balsa.testkit.History} checks the results. As a control, each scenario must fail with a
 * {@link PlantedBug}.
 */
@NullMarked
package io.balsa.tools.faults;

import org.jspecify.annotations.NullMarked;
