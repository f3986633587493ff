/**
 * Adapts the client libraries of Balsa, etcd and ZooKeeper. One class per system implements {@code StoreClient},
 * {@code Session} and {@code PinnedClient}. An instance serves only the interface that it was created for, because each
 * has different client settings.
 */
@NullMarked
package io.balsa.benchmarks.store;

import org.jspecify.annotations.NullMarked;
