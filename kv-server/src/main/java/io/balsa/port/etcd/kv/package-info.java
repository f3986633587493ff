/** etcd's KV service: translates its requests into Balsa's commands and queries. */
@NullMarked
package io.balsa.port.etcd.kv;

import org.jspecify.annotations.NullMarked;
