/**
 * Ways to elect a leader, compared by measurement: what is behind {@code docs/ELECTION-ALGORITHMS.md} and {@code benchmarks/elections}.
 *
 * <h2>A world</h2>
 *
 * {@link io.balsa.benchmarks.elections.World} is some {@link io.balsa.benchmarks.elections.Machine}s on one {@link
 * io.balsa.benchmarks.elections.Network} in virtual time, all of it on one thread and drawn from one seed. Once a leader is there, a {@link
 * io.balsa.benchmarks.elections.Scenario} strikes. Its faults are drawn apart from everything else, so that a seed brings the same ones upon
 * every algorithm. {@link io.balsa.benchmarks.elections.Referee} looks at every moment who takes itself for the leader and whom the others obey,
 * and {@link io.balsa.benchmarks.elections.Resource} sees which leader's orders are done.
 *
 * <h2>The algorithms</h2>
 *
 * Each is an {@link io.balsa.benchmarks.elections.Elector}, to be read beside its source:
 *
 * <table>
 * <caption>Where they come from</caption>
 * <tr><td>{@link io.balsa.benchmarks.elections.Bully}</td><td>Garcia-Molina 1982, by the names of its appendix</td></tr>
 * <tr><td>{@link io.balsa.benchmarks.elections.TaughtBully}</td><td>what textbooks made of it</td></tr>
 * <tr><td>{@link io.balsa.benchmarks.elections.Ring}</td><td>Chang and Roberts 1979, and what a ring needs whose nodes die</td></tr>
 * <tr><td>{@link io.balsa.benchmarks.elections.RaftElector}</td><td>Balsa's own core, unchanged; {@link
 * io.balsa.benchmarks.elections.RaftHabit} is what can be taken away</td></tr>
 * <tr><td>{@link io.balsa.benchmarks.elections.LeaseRecipe}</td><td>client-go's leaderelection, by its names</td></tr>
 * <tr><td>{@link io.balsa.benchmarks.elections.LockRecipe}</td><td>ZooKeeper's recipe, and the naive one</td></tr>
 * </table>
 *
 * The last two are clients of {@link io.balsa.benchmarks.elections.StoreServer}s: Balsa's servers, with their Raft, state machine and rules of
 * leases and locks.
 *
 * <h2>Caveats</h2>
 *
 * <ul>
 *   <li>Nothing takes time but messages: no processor is busy and no disk is slow.
 *   <li>No connections: that a process is gone is known by its silence alone.
 * </ul>
 */
@NullMarked
package io.balsa.benchmarks.elections;

import org.jspecify.annotations.NullMarked;
