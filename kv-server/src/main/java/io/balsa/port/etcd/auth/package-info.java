/** etcd's Auth service, as a second way to manage Balsa's own users and roles. */
@NullMarked
package io.balsa.port.etcd.auth;

import org.jspecify.annotations.NullMarked;
