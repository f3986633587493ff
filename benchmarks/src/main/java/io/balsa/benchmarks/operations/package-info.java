/**
 * Measures locks, transactions and other operations of Balsa, etcd and ZooKeeper, and checks their results.
 *
 * <p>{@link io.balsa.benchmarks.operations.Operations} parses the command line. A
 * {@link io.balsa.benchmarks.operations.Series} starts the clusters and runs the rounds, each in its system's
 * {@link io.balsa.benchmarks.operations.Generator}.
 */
@NullMarked
package io.balsa.benchmarks.operations;

import org.jspecify.annotations.NullMarked;
