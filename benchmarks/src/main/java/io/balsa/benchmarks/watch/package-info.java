/** Measures how quickly watchers and waiters learn of a change, on Balsa, etcd or ZooKeeper. */
@NullMarked
package io.balsa.benchmarks.watch;

import org.jspecify.annotations.NullMarked;
