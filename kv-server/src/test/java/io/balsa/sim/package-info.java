/**
 * Deterministic simulation of a cluster on one thread. The production {@code Raft}, {@code RaftLoop} and
 * {@code KvStateMachine} run with a virtual clock and simulated disks, network and clients.
 *
 * <p>{@link io.balsa.sim.Simulation} runs one seed. It picks a {@link io.balsa.sim.FaultProfile}, injects faults for
 * several virtual seconds, and then requires the cluster to recover. {@link io.balsa.sim.Invariants} are checked at
 * every message, write, response and turn. Client results are compared with the {@link io.balsa.sim.CommittedLog} and,
 * independently, checked for linearizability. {@link io.balsa.sim.Ledger} checks the atomicity of transactions and
 * appends.
 *
 * <p>A seed produces the same run on every JDK: all randomness derives from the seed, nothing iterates in hash order,
 * and no real clock is read.
 */
@NullMarked
package io.balsa.sim;

import org.jspecify.annotations.NullMarked;
