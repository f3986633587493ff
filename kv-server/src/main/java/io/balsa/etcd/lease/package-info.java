/** etcd's Lease service. */
@NullMarked
package io.balsa.etcd.lease;

import org.jspecify.annotations.NullMarked;
