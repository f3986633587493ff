/** A light load of applications that put, get, watch and lock, on Balsa, etcd or ZooKeeper. */
@NullMarked
package io.balsa.benchmarks.light;

import org.jspecify.annotations.NullMarked;
