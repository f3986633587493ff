/** What the etcd services share: access to the node under the caller's identity, and etcd's numeric IDs. */
@NullMarked
package io.balsa.port.etcd.support;

import org.jspecify.annotations.NullMarked;
