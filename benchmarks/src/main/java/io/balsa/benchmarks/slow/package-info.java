/** Measures Balsa, etcd and ZooKeeper while servers are slow or hung. */
@NullMarked
package io.balsa.benchmarks.slow;

import org.jspecify.annotations.NullMarked;
