/**
 * Compares leader election algorithms in a simulation. This is the code behind {@code docs/internals/election-algorithms.md} and
 * {@code benchmarks/run elections}.
 *
 * <h2>The simulation</h2>
 *
 * <p>A {@link io.balsa.benchmarks.elections.World} runs several {@link io.balsa.benchmarks.elections.Machine}s and a
 * {@link io.balsa.benchmarks.elections.Network} in virtual time, on one thread and from one seed. Once there is a
 * leader, a {@link io.balsa.benchmarks.elections.Scenario} injects faults, which are the same for every algorithm.
 * {@link io.balsa.benchmarks.elections.Referee} tracks which nodes consider themselves the leader and whom the others
 * follow, and {@link io.balsa.benchmarks.elections.Resource} records whose orders are executed.
 *
 * <h2>The algorithms</h2>
 *
 * <p>Each runs as an {@link io.balsa.benchmarks.elections.Elector}, and is best read alongside its source:
 *
 * <ul>
 *   <li>{@link io.balsa.benchmarks.elections.Bully}: Garcia-Molina 1982, with the names of its appendix
 *   <li>{@link io.balsa.benchmarks.elections.TextbookBully}: the textbook version
 *   <li>{@link io.balsa.benchmarks.elections.Ring}: Chang and Roberts 1979, extended to tolerate failures
 *   <li>{@link io.balsa.benchmarks.elections.RaftElector}: Balsa's unchanged core, with optional
 *       {@link io.balsa.benchmarks.elections.RaftExtension}s
 *   <li>{@link io.balsa.benchmarks.elections.LeaseRecipe}: client-go's leaderelection, with its names
 *   <li>{@link io.balsa.benchmarks.elections.LockRecipe}: ZooKeeper's recipe, and the naive one
 * </ul>
 *
 * <p>The last two are clients of {@link io.balsa.benchmarks.elections.StoreServer}s, which run Balsa's real Raft core,
 * state machine, leases and locks.
 *
 * <h2>Caveats</h2>
 *
 * <ul>
 *   <li>Processors and disks are infinitely fast.
 *   <li>There are no connections, so a crash is detected only by a timeout.
 * </ul>
 */
@NullMarked
package io.balsa.benchmarks.elections;

import org.jspecify.annotations.NullMarked;
