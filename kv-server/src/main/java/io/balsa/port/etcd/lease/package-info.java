/** etcd's Lease service. */
@NullMarked
package io.balsa.port.etcd.lease;

import org.jspecify.annotations.NullMarked;
