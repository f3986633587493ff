/** etcd's Watch service, on the same watch engine as the native API. */
@NullMarked
package io.balsa.port.etcd.watch;

import org.jspecify.annotations.NullMarked;
