/** The client libraries of Balsa, etcd and ZooKeeper, behind one interface. */
@NullMarked
package io.balsa.benchmarks.operations.client;

import org.jspecify.annotations.NullMarked;
