/**
 * Clusters of real processes on loopback, with their data on a real disk.
 *
 * <p>A {@link io.balsa.benchmarks.cluster.ServerKind} starts one member, finds the leader and tries a write.
 * {@link io.balsa.benchmarks.cluster.Cluster} starts, kills and pauses members, and sums their resource usage from
 * {@code /proc}. Every process is killed through its own handle, also when this JVM is interrupted.
 */
@NullMarked
package io.balsa.benchmarks.cluster;

import org.jspecify.annotations.NullMarked;
