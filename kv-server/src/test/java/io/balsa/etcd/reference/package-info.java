/** Compares the etcd port with a real etcd. The CI steps {@code etcd} and {@code etcd-long} run it. */
@NullMarked
package io.balsa.etcd.reference;

import org.jspecify.annotations.NullMarked;
