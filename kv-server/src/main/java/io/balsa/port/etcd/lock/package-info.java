/** etcd's Lock and Election services. They use the keys of etcd's client-side recipes, and not Balsa's own locks. */
@NullMarked
package io.balsa.port.etcd.lock;

import org.jspecify.annotations.NullMarked;
