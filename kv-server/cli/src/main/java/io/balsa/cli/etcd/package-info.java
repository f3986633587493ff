/** A blocking client of etcd's JSON gateway, with which {@code balsa import} reads etcd and writes to Balsa's etcd port. */
@NullMarked
package io.balsa.cli.etcd;

import org.jspecify.annotations.NullMarked;
