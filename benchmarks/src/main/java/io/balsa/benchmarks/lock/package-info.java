/** Measures lease renewals, lost locks and leadership handovers in Balsa, etcd and ZooKeeper. */
@NullMarked
package io.balsa.benchmarks.lock;

import org.jspecify.annotations.NullMarked;
