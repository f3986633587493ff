/** Measures leadership handover times in Balsa, etcd and ZooKeeper, and the server cost of waiters and renewals. */
@NullMarked
package io.balsa.benchmarks.lock;

import org.jspecify.annotations.NullMarked;
