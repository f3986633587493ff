/** Measures what it costs one client to hold or wait for many locks and registrations, in Balsa, etcd and ZooKeeper. */
@NullMarked
package io.balsa.benchmarks.holds;

import org.jspecify.annotations.NullMarked;
