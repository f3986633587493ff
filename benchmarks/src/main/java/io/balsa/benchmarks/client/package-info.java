/**
 * One adapter for the client library of each system: {@code BalsaStore}, {@code EtcdStore} and {@code ZooKeeperStore}.
 *
 * <p>A {@link io.balsa.benchmarks.client.Target} creates them. Each implements {@link io.balsa.benchmarks.client.Adapter},
 * which extends the narrower {@link io.balsa.benchmarks.client.Store} and {@link io.balsa.benchmarks.client.KeyValues}.
 */
@NullMarked
package io.balsa.benchmarks.client;

import org.jspecify.annotations.NullMarked;
